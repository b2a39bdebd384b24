package io.shareddb.engine.mysql.history;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects transactions that may change accounts or privileges, such as {@code GRANT}, {@code ALTER USER} and
 * {@code FLUSH PRIVILEGES}. Other DDL, such as {@code CREATE TABLE users}, can cause a false positive. A transaction
 * that only changes rows never matches. Stateless.
 */
final class AccountStatements {
    private static final int HEADER_BYTES = 19;
    private static final int TYPE = 4;
    private static final int LENGTH = 9;
    private static final byte QUERY_EVENT = 2;
    private static final int READ_BYTES = 4096;
    private static final int LONGEST_WORD = "privileges".length();
    private static final Set<String> WORDS = Set.of("user", "role", "grant", "revoke", "password", "privileges");

    private AccountStatements() {}

    /**
     * Returns whether the transaction may contain an account statement.
     *
     * @param whole the events of a transaction, starting with its GTID event, or null if it is too large to be a single
     *     statement
     */
    static boolean mayBeIn(@Nullable ByteBuffer whole) {
        if (whole == null) {
            return false;
        }
        ByteBuffer all = whole.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        if (all.remaining() < HEADER_BYTES) {
            return false;
        }
        long second = all.position() + Integer.toUnsignedLong(all.getInt(all.position() + LENGTH));
        if (second + HEADER_BYTES > all.limit() || all.get((int) second + TYPE) != QUERY_EVENT) {
            return false;
        }
        long end = Math.min(all.limit(), second + Integer.toUnsignedLong(all.getInt((int) second + LENGTH)));
        for (int at = (int) second; at < end; at += READ_BYTES - LONGEST_WORD) {
            byte[] text = new byte[(int) Math.min(READ_BYTES, end - at)];
            all.get(at, text);
            String lower = new String(text, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
            if (WORDS.stream().anyMatch(lower::contains)) {
                return true;
            }
        }
        return false;
    }
}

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
    private static final int TYPE_OFFSET = 4;
    private static final int LENGTH_OFFSET = 9;
    private static final byte QUERY_EVENT = 2;
    private static final int CHUNK_BYTES = 4096;
    private static final int MAX_KEYWORD_LENGTH = "privileges".length();
    private static final Set<String> KEYWORDS = Set.of("user", "role", "grant", "revoke", "password", "privileges");

    private AccountStatements() {}

    /**
     * Returns whether the transaction may contain an account statement.
     *
     * @param events the events of a transaction, starting with its GTID event, or null if it is too large to be a
     *     single statement
     */
    static boolean mayChangeAccounts(@Nullable ByteBuffer events) {
        if (events == null) {
            return false;
        }
        ByteBuffer buffer = events.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        if (buffer.remaining() < HEADER_BYTES) {
            return false;
        }
        long queryOffset = buffer.position() + Integer.toUnsignedLong(buffer.getInt(buffer.position() + LENGTH_OFFSET));
        if (queryOffset + HEADER_BYTES > buffer.limit() || buffer.get((int) queryOffset + TYPE_OFFSET) != QUERY_EVENT) {
            return false;
        }
        long end = Math.min(
                buffer.limit(), queryOffset + Integer.toUnsignedLong(buffer.getInt((int) queryOffset + LENGTH_OFFSET)));
        for (int offset = (int) queryOffset; offset < end; offset += CHUNK_BYTES - MAX_KEYWORD_LENGTH) {
            byte[] text = new byte[(int) Math.min(CHUNK_BYTES, end - offset)];
            buffer.get(offset, text);
            String lowerCase = new String(text, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
            if (KEYWORDS.stream().anyMatch(lowerCase::contains)) {
                return true;
            }
        }
        return false;
    }
}

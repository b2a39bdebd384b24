package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.protocol.binlog.EventType;
import java.nio.ByteBuffer;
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
        EventCursor cursor = new EventCursor(events);
        boolean hasSecondEvent = cursor.next() && cursor.next();
        if (!hasSecondEvent || cursor.type() != EventType.QUERY) {
            return false;
        }
        ByteBuf query = cursor.view();
        int length = query.readableBytes();
        for (int offset = 0; offset < length; offset += CHUNK_BYTES - MAX_KEYWORD_LENGTH) {
            String lowerCase = query.toString(
                            offset, Math.min(CHUNK_BYTES, length - offset), StandardCharsets.ISO_8859_1)
                    .toLowerCase(Locale.ROOT);
            if (KEYWORDS.stream().anyMatch(lowerCase::contains)) {
                return true;
            }
        }
        return false;
    }
}

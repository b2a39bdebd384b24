package io.shareddb.proxy.mysql.client;

import io.shareddb.protocol.packet.TextRow;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A session's row in {@code SHOW PROCESSLIST}.
 *
 * @param id the session id
 * @param peer whether the client is another node's proxy, which acts for a session that is listed on that node
 * @param host the client's address and port
 * @param database the default database; null for none
 * @param millis the time spent in the current activity
 * @param state the statement's wait state as the engine reports it; may be empty
 * @param info the statement text; null for none
 * @param executedBy the server-side id of the backend that executes the statement; 0 for none
 */
public record ProcessEntry(
        long id,
        boolean peer,
        String user,
        String host,
        @Nullable String database,
        String command,
        long millis,
        String state,
        @Nullable String info,
        long executedBy) {
    public static final int COLUMNS = 10;

    /**
     * Returns a statement as engines display it, without surrounding whitespace and trailing semicolons. Returns null
     * if no text remains.
     */
    public static @Nullable String info(byte[] sql) {
        int end = sql.length;
        while (end > 0 && ";\n\r\t ".indexOf(sql[end - 1]) >= 0) {
            end--;
        }
        return end == 0 ? null : new String(sql, 0, end, StandardCharsets.UTF_8).stripLeading();
    }

    /** Encodes this entry as a row for another node. */
    public TextRow toRow() {
        return TextRow.of(
                Long.toString(id),
                peer ? "1" : "0",
                user,
                host,
                database,
                command,
                Long.toString(millis),
                state,
                info,
                Long.toString(executedBy));
    }

    /** Decodes a row from another node. */
    public static ProcessEntry of(TextRow row) {
        return new ProcessEntry(
                number(row, 0),
                number(row, 1) == 1,
                text(row, 2),
                text(row, 3),
                row.text(4),
                text(row, 5),
                number(row, 6),
                text(row, 7),
                row.text(8),
                number(row, 9));
    }

    private static long number(TextRow row, int column) {
        return Long.parseLong(text(row, column));
    }

    private static String text(TextRow row, int column) {
        return Objects.requireNonNullElse(row.text(column), "");
    }

    /** Returns a copy that shows this session as running {@code statement}, its own request for the process list. */
    public ProcessEntry asRequester(@Nullable String statement) {
        return new ProcessEntry(id, peer, user, host, database, "Query", 0, "starting", statement, 0);
    }

    public ProcessEntry withId(long newId) {
        return new ProcessEntry(newId, peer, user, host, database, command, millis, state, info, executedBy);
    }

    public ProcessEntry withState(String newState) {
        return new ProcessEntry(id, peer, user, host, database, command, millis, newState, info, executedBy);
    }
}

package io.shareddb.proxy.mysql.client;

import io.shareddb.protocol.packet.TextRow;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A session as {@code SHOW PROCESSLIST} shows it.
 *
 * @param id the session's
 * @param peer another node's proxy, which works for a session that is listed there
 * @param host address and port of the client
 * @param database the default one; null for none
 * @param millis for how long it has been doing what it does
 * @param state what the engine says that the statement waits for; may be empty
 * @param info the statement; null for none
 * @param executedBy the id, on the other side, of the connection that executes the statement; 0 for none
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

    /** A statement as engines show it: without spaces around it and what separates it from others; null for none. */
    public static @Nullable String info(byte[] sql) {
        int end = sql.length;
        while (end > 0 && ";\n\r\t ".indexOf(sql[end - 1]) >= 0) {
            end--;
        }
        return end == 0 ? null : new String(sql, 0, end, StandardCharsets.UTF_8).stripLeading();
    }

    /** For another node. */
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

    /** From another node. */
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

    /** The session that asks for the list with {@code statement}. */
    public ProcessEntry asking(@Nullable String statement) {
        return new ProcessEntry(id, peer, user, host, database, "Query", 0, "starting", statement, 0);
    }

    public ProcessEntry in(String known) {
        return new ProcessEntry(id, peer, user, host, database, command, millis, known, info, executedBy);
    }
}

package io.shareddb.api.admin.activity;

import org.jspecify.annotations.Nullable;

/**
 * One statement in {@code GET /v1/statements/slow}.
 *
 * @param at when it ended, ISO 8601
 * @param millis from its arrival to the end of its answer
 * @param user whose it was
 * @param node that the client was connected to
 * @param database the default one; null for none
 * @param text its beginning
 * @param rowsRead null where the engine does not tell
 * @param failed the client got an error
 * @param reason why it took so long; null where nobody knows
 */
public record SlowStatementView(
        String at,
        double millis,
        String user,
        String node,
        @Nullable String database,
        String text,
        @Nullable Long rowsRead,
        long rowsSent,
        long rowsChanged,
        boolean failed,
        @Nullable String reason) {
    public SlowStatementView explained(@Nullable String why, @Nullable Long read) {
        return new SlowStatementView(at, millis, user, node, database, text, read, rowsSent, rowsChanged, failed, why);
    }
}

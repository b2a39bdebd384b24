package io.shareddb.api.admin.activity;

import org.jspecify.annotations.Nullable;

/**
 * One statement in {@code GET /v1/statements/slow}.
 *
 * @param at the end time, in ISO 8601 format
 * @param millis the time from the statement's arrival to the end of its response
 * @param user the account that sent the statement
 * @param node the node that the client was connected to
 * @param database the default database; null if none was selected
 * @param text the beginning of the statement
 * @param rowsRead the number of rows read; null if the engine does not report it
 * @param failed whether the client received an error
 * @param reason the reason why the statement was slow; null if unknown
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
    public SlowStatementView withReason(@Nullable String newReason, @Nullable Long newRowsRead) {
        return new SlowStatementView(
                at, millis, user, node, database, text, newRowsRead, rowsSent, rowsChanged, failed, newReason);
    }
}

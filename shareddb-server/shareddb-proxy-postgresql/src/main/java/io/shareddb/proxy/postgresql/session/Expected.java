package io.shareddb.proxy.postgresql.session;

import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import org.jspecify.annotations.Nullable;

/**
 * A request that has been sent and awaits its response.
 *
 * @param type the type of the request
 * @param hidden whether the proxy has added the request, so that the client sees only an error
 * @param name the prepared statement that the request creates or closes; otherwise null
 * @param prepared the statement that the request creates or describes; otherwise null
 * @param sql the statement that the request executes; otherwise null
 * @param refusal the error to report in place of the engine's; null for none
 */
record Expected(
        byte type,
        boolean hidden,
        @Nullable String name,
        @Nullable Prepared prepared,
        @Nullable SqlStatement sql,
        @Nullable ErrorResponse refusal) {
    private static final int OVERHEAD_BYTES = 100;

    static Expected of(Request request, @Nullable Prepared prepared, @Nullable SqlStatement sql) {
        return new Expected(request.type(), false, request.preparedName(), prepared, sql, null);
    }

    static Expected added(byte type, @Nullable String name, @Nullable Prepared prepared) {
        return new Expected(type, true, name, prepared, null, null);
    }

    /** Returns whether the response ends with {@code ReadyForQuery}, even after an error. */
    boolean endsBatch() {
        return Request.endsBatch(type);
    }

    /** Returns whether the request executes {@code ALTER SYSTEM}. */
    boolean altersSystem() {
        return sql != null && sql.alterSystem() != null;
    }

    int heapBytes() {
        return OVERHEAD_BYTES + (prepared == null ? 0 : prepared.heapBytes());
    }
}

package io.shareddb.api.admin.activity;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One client's session in {@code GET /v1/sessions}.
 *
 * @param id what {@code KILL} takes
 * @param client address and port
 * @param program as the client names itself; empty if it does not
 * @param node whose proxy it is connected to
 * @param engineNode whose engine works for it now, or keeps its transaction; null for none
 * @param database the default one; null for none
 * @param state {@code idle}, {@code idle in transaction}, {@code running}, {@code waiting for lock}, {@code waiting for
 *     replication} or {@code waiting for a node}
 * @param engineState what the engine says that the statement does; null for nothing
 * @param seconds for how long it has been doing that
 * @param statement the one at hand or, while the session is idle, the last one: its beginning; null for none
 * @param rowsRead by the statement at hand; null where the engine does not tell
 * @param transaction null while none is open
 * @param tiedBy what ties it to the leader; empty if any node could serve its reads
 * @param blockedBy the session that holds the row lock that it waits for
 */
public record SessionView(
        String id,
        String user,
        String client,
        String program,
        String node,
        @Nullable String engineNode,
        @Nullable String database,
        String state,
        @Nullable String engineState,
        double seconds,
        @Nullable String statement,
        @Nullable Long rowsRead,
        @Nullable OpenTransaction transaction,
        List<String> tiedBy,
        @Nullable String blockedBy) {
    public SessionView {
        tiedBy = List.copyOf(tiedBy);
    }

    /**
     * A transaction that is open.
     *
     * @param seconds since it began
     * @param rows that it has changed; null where the engine does not tell
     */
    public record OpenTransaction(double seconds, @Nullable Long rows) {}

    private boolean isIdle() {
        return state.startsWith("idle");
    }

    /** The same with what the node knows that executes its statements. */
    public SessionView at(SessionView there, @Nullable String blocker) {
        return new SessionView(
                id,
                user,
                client,
                program,
                node,
                there.engineNode,
                database,
                isIdle() || there.isIdle() ? state : there.state,
                there.engineState,
                seconds,
                statement,
                there.rowsRead,
                there.transaction == null ? transaction : there.transaction,
                tiedBy,
                blocker);
    }
}

package io.shareddb.api.admin.operation;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.Problem;
import org.jspecify.annotations.Nullable;

/**
 * Something long that was asked for, at one instant.
 *
 * @param id unique in the cluster
 * @param kind what it is, for programs: {@code switchover}, {@code reseed} …
 * @param title the same for people
 * @param node the node that it is about; null for the whole cluster
 * @param by who asked for it
 * @param key the {@code Idempotency-Key} with which it was asked for; null for none
 * @param requestHash identifies the request that had the key; null without a key
 * @param startedAt ISO 8601, UTC
 * @param endedAt the same; null while it runs
 * @param state {@code running}, {@code done}, {@code failed} or {@code cancelled}
 * @param phase what it is at, for people
 * @param percent how much is done, 0 to 100; null where that is not known
 * @param secondsLeft an estimate; null where there is none
 * @param cancellable whether it can be cancelled now
 * @param result what came of it, once it is done
 * @param problem why it failed
 */
public record Operation(
        String id,
        String kind,
        String title,
        @Nullable String node,
        String by,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String key,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String requestHash,
        String startedAt,
        @Nullable String endedAt,
        String state,
        String phase,
        @Nullable Integer percent,
        @Nullable Integer secondsLeft,
        boolean cancellable,
        @Nullable JsonNode result,
        @Nullable Problem problem) {
    public static final String RUNNING = "running";
    public static final String DONE = "done";
    public static final String FAILED = "failed";
    public static final String CANCELLED = "cancelled";

    /** The same at another phase. */
    public Operation at(String otherPhase) {
        return new Operation(
                id,
                kind,
                title,
                node,
                by,
                key,
                requestHash,
                startedAt,
                endedAt,
                state,
                otherPhase,
                percent,
                null,
                cancellable,
                result,
                problem);
    }

    @JsonIgnore
    public boolean running() {
        return state.equals(RUNNING);
    }
}

package io.shareddb.api.admin.operation;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.admin.Problem;
import org.jspecify.annotations.Nullable;

/**
 * The state of a long-running operation at one point in time.
 *
 * @param id unique in the cluster
 * @param kind the machine-readable type, such as {@code switchover} or {@code reseed}
 * @param title a human-readable description
 * @param node the affected node; null if the operation concerns the whole cluster
 * @param by the caller that requested the operation
 * @param key the {@code Idempotency-Key} of the request; null if it had none
 * @param requestHash identifies the request that carried the key; null without a key
 * @param startedAt the start time, in ISO 8601 and UTC
 * @param endedAt the end time, in ISO 8601 and UTC; null while the operation is running
 * @param state {@code running}, {@code done}, {@code failed} or {@code cancelled}
 * @param phase a human-readable description of the current step
 * @param percent the progress from 0 to 100; null if unknown
 * @param secondsLeft the estimated remaining time; null if unknown
 * @param cancellable whether the operation can currently be cancelled
 * @param result the result of a successful operation
 * @param problem the cause of a failure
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

    /** Returns a copy with the given phase and no estimate of the remaining time. */
    public Operation withPhase(String newPhase) {
        return withProgress(newPhase, percent, null, cancellable);
    }

    Operation withProgress(
            String newPhase, @Nullable Integer newPercent, @Nullable Integer newSecondsLeft, boolean newCancellable) {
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
                newPhase,
                newPercent,
                newSecondsLeft,
                newCancellable,
                result,
                problem);
    }

    @JsonIgnore
    public boolean running() {
        return state.equals(RUNNING);
    }
}

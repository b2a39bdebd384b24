package io.shareddb.cluster.member;

import io.shareddb.log.NodeId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One version of the plan for a rolling restart of the engines. Every node stores the newest version that it has seen,
 * and reports it to its peers. Immutable.
 *
 * @param generation the number of restarts that the cluster has begun, including this one
 * @param step the number of changes to the two lists
 * @param remaining the nodes that have yet to restart their engines, in order
 * @param restarted the nodes that have done so
 * @param failure the reason for the state {@code FAILED}; otherwise empty
 * @param endedAt the end time, in ISO 8601 and UTC; null while the restart runs
 */
public record RestartPlan(
        long generation,
        Request request,
        int step,
        List<NodeId> remaining,
        List<NodeId> restarted,
        State state,
        String failure,
        @Nullable String endedAt) {
    /** Orders all versions of all plans, so that the nodes converge on the same one. An end is never undone. */
    private static final Comparator<RestartPlan> ORDER = Comparator.comparingLong(RestartPlan::generation)
            .thenComparing(plan -> plan.request().id())
            .thenComparing(plan -> plan.state() != State.RUNNING)
            .thenComparingInt(RestartPlan::step)
            .thenComparing(RestartPlan::state)
            .thenComparing(plan -> Objects.requireNonNullElse(plan.endedAt(), ""))
            .thenComparing(RestartPlan::failure)
            .thenComparing(plan -> plan.remaining() + " " + plan.restarted());

    /** The states of a restart. All but the first are final. */
    public enum State {
        RUNNING,
        CANCELLED,
        FAILED,
        DONE
    }

    /**
     * The request that has started a restart.
     *
     * @param id the ID of the operation
     * @param by the caller
     * @param key the caller's idempotency key, or null
     * @param requestHash identifies the request that carried the key, or null
     * @param startedAt the start time, in ISO 8601 and UTC
     * @param force whether to abort client work that does not finish in time
     */
    public record Request(
            String id,
            String by,
            @Nullable String key,
            @Nullable String requestHash,
            String startedAt,
            boolean force) {}

    public RestartPlan {
        remaining = List.copyOf(remaining);
        restarted = List.copyOf(restarted);
    }

    public static RestartPlan begin(long generation, Request request, List<NodeId> nodes) {
        return new RestartPlan(generation, request, 0, nodes, List.of(), State.RUNNING, "", null);
    }

    public boolean running() {
        return state == State.RUNNING;
    }

    public boolean supersedes(@Nullable RestartPlan other) {
        return other == null || ORDER.compare(this, other) > 0;
    }

    /** Returns the next version, in which {@code node} comes last. */
    public RestartPlan postpone(NodeId node) {
        return next(Stream.concat(without(node).stream(), Stream.of(node)).toList(), restarted);
    }

    /** Returns the next version, in which {@code node} has restarted. */
    public RestartPlan complete(NodeId node) {
        return next(
                without(node),
                Stream.concat(restarted.stream(), Stream.of(node)).toList());
    }

    /** Returns the final version. */
    public RestartPlan end(State outcome, String reason, Instant now) {
        return new RestartPlan(generation, request, step, remaining, restarted, outcome, reason, now.toString());
    }

    private List<NodeId> without(NodeId node) {
        return remaining.stream().filter(other -> !other.equals(node)).toList();
    }

    private RestartPlan next(List<NodeId> newRemaining, List<NodeId> newRestarted) {
        return new RestartPlan(generation, request, step + 1, newRemaining, newRestarted, state, failure, endedAt);
    }
}

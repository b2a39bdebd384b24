package io.shareddb.proxy.continuity;

import io.shareddb.engine.history.outcome.CommitTrace.Proof;
import io.shareddb.proxy.stats.Obstacle;
import org.jspecify.annotations.Nullable;

/**
 * The treatment of a client whose work was interrupted by the loss of the leader. A wrong answer is worse than an
 * error, so only a proof can replace an error.
 *
 * @param obstacle the reason for an error; null if the client gets none
 */
public record Verdict(Action action, @Nullable Obstacle obstacle) {
    /** The next step for the session. */
    public enum Action {
        /** The client gets the answer to a successful commit. */
        ACKNOWLEDGE,
        /** The work has had no effect, and runs again on the next leader. */
        REPEAT,
        REPORT_ROLLBACK,
        REPORT_UNKNOWN
    }

    /**
     * Decides without any side effect.
     *
     * @param mayHaveCommitted whether the interrupted work was a commit, or a statement that commits by itself
     * @param proof the evidence about the effects of the work
     * @param obstacle the reason why the work must not run again, or null if it may
     */
    public static Verdict of(boolean mayHaveCommitted, Proof proof, @Nullable Obstacle obstacle) {
        Action doubt = mayHaveCommitted ? Action.REPORT_UNKNOWN : Action.REPORT_ROLLBACK;
        return switch (proof) {
            case COMMITTED -> new Verdict(Action.ACKNOWLEDGE, null);
            case ABSENT -> new Verdict(obstacle == null ? Action.REPEAT : Action.REPORT_ROLLBACK, obstacle);
            case ESCAPED -> new Verdict(doubt, Obstacle.EFFECTS_MAY_ESCAPE);
            case MISSING -> new Verdict(doubt, mayHaveCommitted || obstacle == null ? Obstacle.NO_PROOF : obstacle);
        };
    }
}

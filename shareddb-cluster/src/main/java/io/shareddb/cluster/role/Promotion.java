package io.shareddb.cluster.role;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.log.history.CommitPoint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns a following engine into a writable one for a single term. Role thread only.
 *
 * <p>Each call of {@link #advance} performs one step, so that the role can check its state between steps and abort the
 * promotion.
 */
final class Promotion {
    /** The next step to perform. A step counts as attempted as soon as it starts. */
    enum Step {
        AWAIT_APPLIED,
        STOP_FOLLOWING,
        PREPARE,
        CONNECT_CAPTURE,
        OPEN_EPOCH,
        AWAIT_EPOCH,
        /** Waits until the transactions by which the engine is ahead have reached the log. */
        AWAIT_CAPTURED,
        OPEN_FOR_WRITES,
        DONE
    }

    /** The last mode that was requested of the engine. A request that failed may still have taken effect. */
    private enum EngineMode {
        FOLLOWING,
        DETACHED,
        WRITABLE
    }

    /** The longest time that one step may block the role thread. */
    private static final Duration MAX_STEP_DURATION = Duration.ofMillis(100);

    private final long term;
    private final CommitPoint target;
    private final RoleDependencies dependencies;
    private final RelayEngine engine;
    private final Runnable wake;
    private final long startedNanos;
    private final boolean ahead;
    private Step nextStep;
    private EngineMode engineMode;
    private @Nullable CaptureSession capture;
    private @Nullable CompletableFuture<Void> epochOpened;
    private volatile @Nullable Throwable captureFailure;

    /**
     * Creates a promotion without performing a step.
     *
     * @param term the term in which this node leads; the node must already have all entries of earlier terms
     * @param ahead whether the engine is ahead of the history, and therefore not following
     */
    Promotion(
            long term,
            RoleDependencies dependencies,
            RelayEngine engine,
            boolean ahead,
            long startedNanos,
            Runnable wake) {
        this.term = term;
        this.dependencies = dependencies;
        this.engine = engine;
        this.ahead = ahead;
        this.engineMode = ahead ? EngineMode.DETACHED : EngineMode.FOLLOWING;
        this.nextStep = ahead ? Step.PREPARE : Step.AWAIT_APPLIED;
        this.startedNanos = startedNanos;
        this.wake = wake;
        this.target = dependencies.history().committed();
    }

    long term() {
        return term;
    }

    long startedNanos() {
        return startedNanos;
    }

    Step nextStep() {
        return nextStep;
    }

    boolean isDone() {
        return nextStep == Step.DONE;
    }

    /** Returns whether the engine may have stopped following. */
    boolean stoppedFollowing() {
        return engineMode != EngineMode.FOLLOWING;
    }

    /** Returns whether clients may have written to the engine. */
    boolean openedForWrites() {
        return engineMode == EngineMode.WRITABLE;
    }

    /** Returns why the capture failed, or null if it has not failed. */
    @Nullable
    Throwable captureFailure() {
        return captureFailure;
    }

    /**
     * Performs the next step.
     *
     * @return false if there is nothing to do until the role is woken
     * @throws EngineException if the step failed; other runtime exceptions are possible too
     */
    boolean advance() {
        switch (nextStep) {
            case AWAIT_APPLIED -> {
                if (target.seq() == 0 || engine.awaitApplied(target.position(), MAX_STEP_DURATION)) {
                    nextStep = Step.STOP_FOLLOWING;
                }
            }
            case STOP_FOLLOWING -> {
                engineMode = EngineMode.DETACHED;
                engine.stopFollowing();
                nextStep = Step.PREPARE;
            }
            case PREPARE -> {
                engine.prepareToLead(term);
                nextStep = Step.CONNECT_CAPTURE;
            }
            case CONNECT_CAPTURE -> {
                Consumer<Throwable> onFailure = cause -> {
                    captureFailure = cause;
                    wake.run();
                };
                capture = dependencies.captureFactory().connect(term, onFailure);
                nextStep = Step.OPEN_EPOCH;
            }
            case OPEN_EPOCH -> {
                CaptureSession session = capture;
                if (session == null) {
                    throw new IllegalStateException("no capture is running to open epoch " + term);
                }
                CompletableFuture<Void> opening = session.openEpoch().toCompletableFuture();
                // Keep this future rather than the dependent stage, which is not yet done when the role wakes.
                epochOpened = opening;
                var _ = opening.whenComplete((result, failure) -> wake.run());
                nextStep = Step.AWAIT_EPOCH;
            }
            case AWAIT_EPOCH -> {
                CompletableFuture<Void> opening = epochOpened;
                if (opening == null || !opening.isDone()) {
                    return false;
                }
                try {
                    opening.join();
                } catch (CompletionException e) {
                    throw new EngineException("epoch " + term + " could not be opened in the Raft log", e);
                }
                nextStep = ahead ? Step.AWAIT_CAPTURED : Step.OPEN_FOR_WRITES;
            }
            case AWAIT_CAPTURED -> {
                CommitPoint committed = dependencies.history().committed();
                if (!isFullyCommitted(engine.state(), committed)) {
                    var _ = dependencies.history().whenSeq(committed.seq() + 1).thenRun(wake);
                    return false;
                }
                nextStep = Step.OPEN_FOR_WRITES;
            }
            case OPEN_FOR_WRITES -> {
                dependencies.clients().beforeWrites(dependencies.engine());
                engineMode = EngineMode.WRITABLE;
                engine.openForWrites();
                nextStep = Step.DONE;
            }
            case DONE -> {
                return false;
            }
        }
        return true;
    }

    private boolean isFullyCommitted(EngineState state, CommitPoint committed) {
        return state.originated()
                .map(dependencies.history()::isCommitted)
                .orElseGet(() -> state.applied().equals(committed.position()));
    }

    /** Stops acknowledging the engine's commits. Idempotent. */
    void closeCapture() {
        CaptureSession session = capture;
        capture = null;
        if (session != null) {
            session.close();
        }
    }
}

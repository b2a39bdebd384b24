package io.shareddb.cluster.role;

import java.util.function.Consumer;

/** Connects the engine of a new leader to the log. */
@FunctionalInterface
public interface Captures {
    /**
     * Begins to connect as the engine's semi-synchronous replica, from the end of the committed history on. The engine
     * is read-only. {@link CaptureSession#openEpoch} waits until that is done, and fails if it cannot be.
     *
     * @param epoch the leader's term
     * @param lost called once, on any thread, with the cause if the session cannot go on and was not closed; must not
     *     block
     * @throws io.shareddb.engine.EngineException if the engine does not say what it holds
     */
    CaptureSession connect(long epoch, Consumer<Throwable> lost);
}

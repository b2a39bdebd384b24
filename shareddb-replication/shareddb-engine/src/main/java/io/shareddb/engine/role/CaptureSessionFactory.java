package io.shareddb.engine.role;

import java.util.function.Consumer;

/** Connects the engine of a new leader to the Raft log. */
@FunctionalInterface
public interface CaptureSessionFactory {
    /**
     * Starts connecting as the engine's synchronous replica, from the end of the committed history. The engine
     * must be read-only. {@link CaptureSession#openEpoch} waits for the connection, and fails if it cannot be
     * established.
     *
     * @param epoch the leader's term
     * @param onFailure called once, on any thread, with the cause if the session fails before it is closed; must not
     *     block
     * @throws io.shareddb.engine.EngineException if the engine does not report its position
     */
    CaptureSession connect(long epoch, Consumer<Throwable> onFailure);
}

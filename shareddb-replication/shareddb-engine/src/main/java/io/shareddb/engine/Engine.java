package io.shareddb.engine;

import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.Optional;

/**
 * Administers one running engine, which is either a {@link RelayEngine} or a {@link ReplicaSetEngine}. Methods block,
 * and report failures with {@link EngineException}.
 */
public interface Engine {
    /** The time without a response after which an administrative statement fails. All such statements are short. */
    Duration READ_TIMEOUT = Duration.ofSeconds(30);

    /**
     * The read timeout while the node gains, holds or gives up leadership. It is shorter because clients are waiting.
     */
    Duration LEADER_READ_TIMEOUT = Duration.ofSeconds(5);

    /** The read timeout for {@link #closeForWrites}, in addition to that method's own timeout. */
    Duration CLOSE_READ_TIMEOUT = Duration.ofSeconds(2);

    EngineInfo info();

    /**
     * Waits until the following engine has applied {@code position}.
     *
     * @return false if the timeout elapsed first
     */
    boolean awaitApplied(EnginePosition position, Duration timeout);

    /** Does work that shortens {@link #closeForWrites}, while clients still write. Failures are only logged. */
    default void prepareToClose() {}

    /**
     * Writes to the log the state that only this engine has, and that one server would keep in a clean restart. Called
     * before {@link #closeForWrites}, while clients are held and a successor is ready.
     *
     * @return the condition for which the switchover must wait, because it would lose rows now
     */
    default Optional<String> replicateLocalState() {
        return Optional.empty();
    }

    /**
     * Blocks new writes. This method first waits until the capture has acknowledged all pending commits, so it succeeds
     * only if no commit is stuck. A physical replica shuts down instead, which may exceed the timeout, and must
     * restart before any further step.
     *
     * @return false if the timeout elapsed first
     */
    boolean closeForWrites(Duration timeout);

    /**
     * Reverses {@link #closeForWrites} on a node that remains the leader. An engine that becomes writable only through
     * an election does nothing.
     */
    default void reopenForWrites() {}
}

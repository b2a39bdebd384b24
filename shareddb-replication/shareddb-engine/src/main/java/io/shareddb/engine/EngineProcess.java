package io.shareddb.engine;

import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.engine.snapshot.PhysicalReplica;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The engine process of a node, which is either managed by the operator or external. Thread-safe. */
public interface EngineProcess extends AutoCloseable {
    /**
     * Starts the engine and blocks until it responds. First initializes an empty data directory and terminates any
     * process that a previous operator left running. The engine truncates unacknowledged transactions as it starts.
     * A {@link PhysicalReplica} keeps them instead, and runs no process while it is empty.
     *
     * @return true if the data directory was newly initialized
     */
    boolean start() throws InterruptedException;

    /** Describes the progress of a long {@link #start} that is still running, or returns an empty string. Cheap. */
    default String startProgress() {
        return "";
    }

    /** Describes a problem of the leader's engine that needs an administrator, or returns an empty string. Cheap. */
    default String warning() {
        return "";
    }

    /** Logs in on a new connection as the operator. A full connection limit is no failure. Blocks. */
    default void checkLogin() throws IOException {}

    /**
     * Opens a connection to the engine and waits for its first reply, which no lock of a client can delay. Every
     * outcome except a timeout is an answer, including a refusal. Blocks.
     *
     * @param onReply runs at the first reply if this method then continues with a login, which may wait for a lock
     * @throws java.net.SocketTimeoutException if the engine stays silent
     */
    default void probeConnection(Runnable onReply) throws IOException {}

    /**
     * Returns the engine's files, or empty for an external engine. The result is either always present or always empty.
     */
    Optional<DataDirectory> data();

    /**
     * Returns whether this operator runs the process, and can therefore kill it, start it with empty data and make it
     * truncate unacknowledged transactions.
     *
     * <p>For an external engine, {@link #start} only waits for the engine, and {@link #kill} disconnects all sessions
     * and releases stuck commits.
     */
    default boolean isManaged() {
        return data().isPresent();
    }

    /** Returns the engine's data if the engine replicates changes of files, and empty if it replicates rows. */
    default Optional<PhysicalReplica> physicalReplica() {
        return Optional.empty();
    }

    /**
     * Returns whether the engines replicate among themselves instead of through the log. The log then does not carry
     * this engine's latest writes to a successor, and {@link Engine#closeForWrites} waits for the other engines.
     */
    default boolean replicatesItself() {
        return false;
    }

    /**
     * Locates the program again, so that the next start uses a patch release that was installed meanwhile. Blocks.
     *
     * @throws EngineException if the program is missing, or belongs to another series
     */
    default void locateProgram() {}

    /** Kills the process with {@code kill -9} and waits until it has exited. Idempotent. */
    void kill();

    /** Stops the engine gracefully, and kills it if it has not stopped within {@code grace}. Idempotent. */
    void stop(Duration grace);

    /** Returns a stage that completes when the most recently started process exits for any reason. */
    CompletionStage<Integer> whenExited();

    /** Returns whether the engine is running. Does not block. */
    boolean isAlive();

    /** Returns the process id, or 0 if the engine is not running. */
    long pid();

    /**
     * Returns the administration interface of the process that was started last. Does not block.
     *
     * @throws EngineException if the process was not started, or was stopped
     */
    Engine administer();

    EngineFamily family();

    /** Returns the access to the engine's settings, which is the same object across restarts. Does not block. */
    default Optional<EngineConfigurator> configurator() {
        return Optional.empty();
    }

    /** Returns the cluster's values with which a managed engine starts, or empty for an external engine. */
    default Optional<StartValues> startValues() {
        return Optional.empty();
    }

    /**
     * Asks an external engine to store the cluster's voters, so that the list survives the loss of the node's data
     * directory. Does not block.
     *
     * @param ids the sorted ids of the voters with an engine, including future voters
     * @return true if the list is stored, or if the engine does not need it
     */
    default boolean recordVoters(List<String> ids) {
        return true;
    }

    /**
     * Reports whether the engine has had nothing to commit or to apply for a while, so that checks of its data can run
     * less often. Does not block.
     */
    default void setIdle(boolean idle) {}

    @Override
    void close();
}

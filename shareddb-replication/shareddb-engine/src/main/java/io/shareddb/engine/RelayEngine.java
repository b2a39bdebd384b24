package io.shareddb.engine;

import io.shareddb.engine.snapshot.SnapshotLoader;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;

/**
 * An engine that replicates through the log: a leader's commits wait for the capture, and a follower reads from the
 * relay. Each method is a repeatable step of a role change.
 *
 * <p>Only one thread at a time may call these methods, except for {@link #info}, {@link #state}, {@link #awaitApplied},
 * {@link #expectWriters}, {@link #unblockApplier}, {@link #replicateVariables} and {@link #recordVariables}.
 */
public interface RelayEngine extends Engine {
    EngineState state();

    /**
     * Applies and checks the settings that every role needs. Call this method after each engine start. Afterwards the
     * engine is read-only and does not follow, even if this method fails because of the engine's data.
     *
     * @throws IncompleteSnapshotException if a snapshot load was interrupted, which only {@link #snapshotLoader} can
     *     repair
     */
    void prepare();

    /**
     * Makes the engine a follower. Relaxes durability, makes the engine read-only, disables scheduled jobs and
     * selects serial apply. Then sets the applier's position to {@code from} and starts the applier.
     *
     * @param from the position that the engine holds; it receives all later transactions
     * @throws DivergedException if the engine holds transactions beyond {@code from}
     */
    void follow(RelayAddress relay, EnginePosition from);

    /**
     * Switches a following engine between serial apply, which is the mode after {@link #follow}, and parallel apply.
     * Waits for the transactions that are being applied. After a failure, the applier may stay stopped until the next
     * call of {@link #follow}.
     */
    default void applyInParallel(boolean parallel) {}

    /** Returns whether the two modes of {@link #applyInParallel} differ. Does not block. */
    default boolean hasApplyModes() {
        return true;
    }

    /**
     * Ends reads if the applier waits for a lock. An engine that resolves such conflicts by itself needs to act only on
     * {@link ReadEviction#ALL}.
     *
     * @param minAge the time for which a client's read must have run, because a later one cannot hold that lock
     * @return whether the applier was waiting
     */
    default boolean unblockApplier(ReadEviction eviction, Duration minAge, ReadEviction.Readers readers) {
        return false;
    }

    /** Stops the applier after it has finished its current work. Idempotent. */
    void stopFollowing();

    /**
     * Makes every commit wait for the capture and sync to disk. The engine stays read-only. The next step is to connect
     * the capture.
     *
     * @param epoch the epoch to be opened, which makes the ids of the engine's new transactions unique
     */
    void prepareToLead(long epoch);

    /** Allows client writes and scheduled jobs. The capture must be connected. */
    void openForWrites();

    @Override
    default void reopenForWrites() {
        openForWrites();
    }

    /**
     * Replicates the server-wide settings that clients change and that the transactions do not contain: the leader
     * records them, and a follower applies them. Call this method periodically while the engine leads or follows. It is
     * cheap if nothing has changed. Failures are logged, and the next call retries.
     */
    default void replicateVariables() {}

    /**
     * Records the leader's changed settings immediately, instead of at the next call of {@link #replicateVariables}.
     * Returns when a quorum has stored them.
     */
    default void recordVariables() {}

    /**
     * Reports the number of concurrently writing sessions, so that the engine can group their commits. Call this method
     * periodically while the engine leads. Cheap to call.
     *
     * @param writers 0 or more
     */
    default void expectWriters(int writers) {}

    /**
     * Sets whether the leader's engine syncs every commit, as it does after {@link #prepareToLead}. Without syncing, a
     * process crash loses nothing. A power loss, however, may lose the last commits and leave the engine's replication
     * log and its data inconsistent.
     */
    default void syncCommits(boolean everyCommit) {}

    /** Returns whether {@link #syncCommits} has an effect. Does not block. */
    default boolean canSkipSyncs() {
        return true;
    }

    /** Returns a source that takes consistent snapshots while the engine is in use. */
    default SnapshotSource snapshotSource() {
        throw new EngineException("this engine supplies only file snapshots");
    }

    /** Returns a loader that replaces all of the engine's data. */
    default SnapshotLoader snapshotLoader() {
        throw new EngineException("this engine loads only file snapshots");
    }
}

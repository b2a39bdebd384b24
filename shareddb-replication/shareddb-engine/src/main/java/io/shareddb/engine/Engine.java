package io.shareddb.engine;

import io.shareddb.engine.snapshot.SnapshotLoader;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;

/**
 * Administers one running engine: each method is a step of a role change, may be repeated, and blocks. One thread at a
 * time, but for {@link #info}, {@link #state}, {@link #awaitApplied}, {@link #expectWriters}, {@link #shareVariables}
 * and {@link #recordVariables}. Every method fails with {@link EngineException}.
 */
public interface Engine {
    /** An engine that says nothing for so long is given up by whoever waits for a statement; all of these are short. */
    Duration SILENCE = Duration.ofSeconds(30);

    /**
     * The same for what is done on the way to leadership, while it lasts, and on the way out: clients wait meanwhile.
     */
    Duration SILENCE_OF_LEADER = Duration.ofSeconds(5);

    /** The same for {@link #closeForWrites}, beyond the time that it is given. */
    Duration SILENCE_OF_CLOSING = Duration.ofSeconds(2);

    EngineInfo info();

    EngineState state();

    /**
     * Sets and checks what every role needs; after each start of the engine. The engine is read-only and does not
     * follow afterwards, also if this fails because of its content.
     *
     * @throws IncompleteCopyException if loading a snapshot was interrupted: only {@link #snapshotLoader} helps
     */
    void prepare();

    /**
     * Follows: relaxed durability, read-only, scheduled events off, one applier, its position set to {@code from}
     * explicitly, then started.
     *
     * @param from what the engine holds; it gets everything after that
     * @throws DivergedException if the engine holds more than {@code from} says
     */
    void follow(RelayAddress relay, EnginePosition from);

    /**
     * Changes, while it follows, how it applies: one transaction after the other, as it does after {@link #follow}, or
     * several at once. Waits for what is being applied. If it fails, the engine may not apply at all until it is told
     * to follow again.
     */
    void applyInParallel(boolean parallel);

    /** Stops the applier when it has finished what it is at; idempotent. */
    void stopFollowing();

    /** Waits until the engine, following, has applied {@code position}. @return false when it has not in time */
    boolean awaitApplied(EnginePosition position, Duration timeout);

    /**
     * Makes commits wait for the capture and be synced, each one. The engine is still read-only; the capture connects
     * next.
     *
     * @param epoch the epoch to be opened; makes the engine's new GTIDs unique
     */
    void prepareToLead(long epoch);

    /** Lets clients write and scheduled events run. The capture is connected. */
    void openForWrites();

    /**
     * No new writes. Waits behind commits that wait for the capture, so only when none is stuck.
     *
     * @return false if it could not be done in time
     */
    boolean closeForWrites(Duration timeout);

    /**
     * Makes what clients set with {@code SET GLOBAL} the same on all engines: one that leads writes down what was set,
     * one that follows takes it. For now and then, while it leads or follows; cheap when nothing was set. Failures are
     * logged: the next call tries again.
     */
    default void shareVariables() {}

    /**
     * Gives the appliers of an engine that follows the global variables under which the leader executed the next
     * definition. They have applied everything before it. Appliers keep the values that they began with, so they are
     * restarted after a change. Any thread.
     *
     * @param known what the last call returned since the engine was told to follow; 0 at first
     * @return the number of the newest change that the appliers have now
     */
    default long prepareForDefinition(long known) {
        return known;
    }

    /**
     * The same for an engine that leads, at once: returns when a majority has what was set. Which events are disabled
     * is kept along with it.
     */
    default void recordVariables() {}

    /**
     * Tells how many sessions write at once, now and then while leading, so that the engine groups their commits.
     * Cheap.
     *
     * @param writers 0 or more
     */
    void expectWriters(int writers);

    /**
     * Tells a leading engine whether it is to sync each commit, as it does after {@link #prepareToLead}. Without, the
     * end of the process loses nothing, but a loss of power may take the last commits, from binlog and data not alike.
     */
    void syncCommits(boolean each);

    /** Tells an engine without a binlog which position the dump has that it was loaded with, before {@link #follow}. */
    default void assumePosition(EnginePosition position) {}

    /** Takes a consistent copy while the engine works. */
    SnapshotSource snapshotSource();

    /** Replaces all of the engine's content. */
    SnapshotLoader snapshotLoader();
}

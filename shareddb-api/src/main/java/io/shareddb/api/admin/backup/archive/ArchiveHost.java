package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.settings.Configuration;
import io.shareddb.cluster.member.Membership;
import io.shareddb.engine.EngineKind;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.position.LogMark;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The archive's view of its node. Thread-safe. */
public interface ArchiveHost {
    /** Returns whether this node is the leader and accepts writes.  */
    boolean isLeader();

    Membership membership();

    /** Returns the name of this node's {@link KnownTarget}. */
    default Optional<String> knownTarget() {
        return Optional.empty();
    }

    /** Returns this node's engine, if it is known. */
    default Optional<EngineKind> engineKind() {
        return Optional.empty();
    }

    /** Returns the cluster's live settings, without secrets. Does not block. */
    default Configuration configuration() {
        return Configuration.NONE;
    }

    LogHistory history();

    /** Compares a mark with this node's log. Unlike a direct read of the log, this call may be interrupted. */
    LogMark.Relation relationTo(LogMark mark) throws InterruptedException;

    /** Returns the time in milliseconds since 1970. */
    default long millis() {
        return System.currentTimeMillis();
    }

    /** Returns the monotonic time. */
    default long nanoTime() {
        return System.nanoTime();
    }

    default void sleep(Duration duration) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
    }

    /** Waits until the log has every write that was acknowledged before the call. Only MongoDB's log can lag. */
    void awaitCaptured();

    /** Returns whether any node is creating or uploading a backup. */
    boolean isBackupRunning();

    /**
     * Starts a backup from which a rebuild can start. Blocks.
     *
     * @return false if no node is ready, or if such a backup from after {@code neededSince} awaits its upload
     */
    boolean startBaseBackup(Instant neededSince);

    /** Records a cluster event with the level {@code info}, {@code warn} or {@code error}. */
    void recordEvent(String level, String text, String detail);
}

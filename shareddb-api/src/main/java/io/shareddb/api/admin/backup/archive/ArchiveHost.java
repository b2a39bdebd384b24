package io.shareddb.api.admin.backup.archive;

import io.shareddb.cluster.member.Membership;
import io.shareddb.log.archive.LogArchive;
import java.time.Instant;

/** The archive's view of its node. Thread-safe. */
public interface ArchiveHost {
    /** Returns whether this node is the leader and accepts writes. Only then do the other methods work. */
    boolean isLeader();

    Membership membership();

    LogArchive archive();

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

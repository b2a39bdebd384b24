package io.shareddb.api.admin.backup.archive;

import io.shareddb.cluster.member.Membership;
import io.shareddb.log.archive.LogArchive;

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

    /** Starts a backup from which a rebuild can start. Returns false if that must wait. Blocks. */
    boolean startBaseBackup();

    /** Records a cluster event with the level {@code info}, {@code warn} or {@code error}. */
    void recordEvent(String level, String text, String detail);
}

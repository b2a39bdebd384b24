package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.ObjectStore;
import io.shareddb.api.admin.settings.Configuration;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.backup.BackupEngine;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.log.history.LogHistory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The backup feature's view of its node. Methods fail with a {@code ProblemException} if the node is not in the
 * required state, or if the engine's family lacks the feature. Thread-safe.
 */
public interface BackupHost {
    BackupSettings settings();

    /** Returns the database for dumps that do not name one. The name may be empty. */
    String defaultDatabase();

    /** Returns the directory for scratch engines and temporary files, which is emptied at each start. */
    Path scratchDirectory();

    /**
     * Returns the free disk space, in bytes, below which a job stops. This limit is reached well before the node would
     * refuse writes.
     */
    long reserveBytes();

    /** Returns the cluster's live settings as this node knows them, without secrets. Does not block. */
    default Configuration configuration() {
        return Configuration.NONE;
    }

    LogHistory history();

    StateStore store();

    /** Asks the leader for its last committed transaction. Blocks, and returns 0 if no leader responds. */
    long fetchLeaderSeq();

    /** Returns the plan with which the cluster formed. */
    Membership membership();

    /** Returns false if the cluster adopted an existing database, whose content is not in the Raft log. */
    boolean startedEmpty();

    /**
     * Returns the node's engine. Fails if the engine's data is incomplete or the node is about to become the leader,
     * because a promotion must not wait for a backup.
     */
    EngineProcess engine();

    /** Returns the product and version of the node's engine, if they are known. */
    default Optional<EngineKind> engineKind() {
        return Optional.empty();
    }

    /** Returns the {@linkplain io.shareddb.engine.spi.EngineProvider#requiredOptions options} that the data needs. */
    default List<String> requiredOptions() {
        return List.of();
    }

    BackupEngine backupEngine();

    RestoreEngine restoreEngine();

    /** Returns the server program that runs scratch engines. Its version series matches the node's engine. */
    BackupEngine.ScratchProgram scratchProgram();

    MemoryBudget memory();

    /** Returns whether this node is the leader and accepts writes. */
    boolean isLeader();

    /** Returns whether an interrupted restore may still have to be completed or undone. */
    boolean hasUnfinishedRestore();

    /** Stops and deletes the scratch engines that a killed process has left. */
    void deleteScratchLeftovers() throws IOException, InterruptedException;

    /** Returns connections for API queries to a server outside the cluster, such as a scratch engine. */
    SqlConnections connectionsTo(InetSocketAddress server);

    /**
     * The backup settings of a node.
     *
     * @param directory the directory that holds the node's backups
     * @param codec the codec, which holds the encryption key
     * @param target the location outside the cluster that gets the backups and the log
     * @param archiveDelay the time within which a commit reaches the target
     * @param snapshots whether a backup is a snapshot by default, and not an SQL dump
     */
    record BackupSettings(
            Path directory,
            BackupCodec codec,
            Optional<ObjectStore> target,
            Duration archiveDelay,
            boolean snapshots,
            BackupSchedule schedule) {
        /** Returns a copy with the keys and the target of {@code running}, which change only with a restart. */
        public BackupSettings withAccessOf(BackupSettings running) {
            return new BackupSettings(directory, running.codec, running.target, archiveDelay, snapshots, schedule);
        }
    }
}

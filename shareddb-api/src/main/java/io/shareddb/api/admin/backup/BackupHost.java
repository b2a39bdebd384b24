package io.shareddb.api.admin.backup;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.engine.backup.RestoreFence;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.restore.RestoreTarget;
import io.shareddb.engine.mysql.scratch.ScratchEngine;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.log.archive.LogArchive;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.SQLException;

/**
 * The services that backups need from their node. Methods fail with a {@code ProblemException} if a service is
 * currently unavailable. Thread-safe.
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

    LogArchive archive();

    /** Returns false if the cluster adopted an existing database, whose content is not in the Raft log. */
    boolean startedEmpty();

    /**
     * Returns the node's engine. Fails if the engine's data is incomplete or the node is about to become the leader,
     * because a promotion must not wait for a backup.
     */
    MySqlProcess engine();

    /** Returns a server program of the same series as the node's engine. */
    ScratchEngine.LaunchConfig scratchProgram();

    /** Returns whether this node is the leader and accepts writes. */
    boolean isLeader();

    RestoreFence fence();

    RestoreTarget restoreTarget();

    /** Opens a session for API queries on a server outside the cluster. */
    SqlSession connect(InetSocketAddress server, Caller caller, SqlConnections.Options options) throws SQLException;
}

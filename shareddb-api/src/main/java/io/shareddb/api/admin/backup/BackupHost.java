package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.query.SqlConnections;
import io.shareddb.api.admin.query.SqlSession;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.restore.RestoreFence;
import io.shareddb.engine.mysql.restore.RestoreTarget;
import io.shareddb.engine.mysql.scratch.ScratchEngine;
import io.shareddb.log.archive.LogArchive;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.SQLException;

/** What backups need of their node. Thread-safe. What the node cannot give now ends with a problem. */
public interface BackupHost {
    BackupSettings settings();

    /** For dumps that name none; may be empty. */
    String defaultDatabase();

    /** For scratch engines and temporary files; emptied at each start. */
    Path scratchDirectory();

    /** Work stops when a disk has fewer bytes left, well before the node would refuse writes. */
    long reserveBytes();

    LogArchive archive();

    /** False if the cluster adopted a database, whose content is not in the log. */
    boolean beganEmpty();

    /** Its engine, while that is whole and not about to lead: a promotion must not wait for a backup. */
    MySqlProcess engine();

    /** A program of the series of its engine. */
    ScratchEngine.Program scratchProgram();

    /** Whether it takes writes. */
    boolean leads();

    RestoreFence fence();

    RestoreTarget restoreTarget();

    /** A session for queries of the API on another server than the cluster. */
    SqlSession connect(InetSocketAddress server, Caller caller, SqlConnections.Options options) throws SQLException;
}

package io.shareddb.node.management;

import io.shareddb.api.admin.backup.BackupHost;
import io.shareddb.api.admin.backup.BackupSettings;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.backup.RestoreFence;
import io.shareddb.engine.mysql.AdminPoolFactory;
import io.shareddb.engine.mysql.dump.Account;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.engine.mysql.restore.RestoreTarget;
import io.shareddb.engine.mysql.scratch.ScratchEngine;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.engine.sql.SqlSession;
import io.shareddb.log.archive.LogArchive;
import io.shareddb.node.admin.ProxySqlConnections;
import io.shareddb.node.member.ClusterMember;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;

/** Gives backups and restores access to their node. Thread-safe. */
record NodeBackups(ManagementApi.Node node, ProxySqlConnections connections) implements BackupHost {
    @Override
    public BackupSettings settings() {
        return node.config().backups();
    }

    @Override
    public String defaultDatabase() {
        return node.config().access().initialDatabase().orElse("");
    }

    @Override
    public Path scratchDirectory() {
        return node.layout().scratch();
    }

    @Override
    public long reserveBytes() {
        return 2 * node.config().storage().refuseBytes();
    }

    @Override
    public LogArchive archive() {
        return node.archive()
                .orElseThrow(
                        () -> new ProblemException(Problem.unavailable(node.localName() + " is not in a cluster yet")));
    }

    @Override
    public boolean startedEmpty() {
        return node.member().get().filter(ClusterMember::beganEmpty).isPresent();
    }

    @Override
    public MySqlProcess engine() {
        return node.member()
                .get()
                .flatMap(ClusterMember::snapshotEngine)
                .map(MySqlProcess::of)
                .orElseThrow(this::notReady);
    }

    private ProblemException notReady() {
        return new ProblemException(
                Problem.unavailable(node.localName() + " has no ready engine, or is becoming the leader"));
    }

    @Override
    public ScratchEngine.LaunchConfig scratchProgram() {
        EngineKind requiredKind = Optional.ofNullable(node.service().status().engine())
                .orElseThrow(this::notReady)
                .kind();
        String reason;
        try {
            EngineBinaries binaries = EngineBinaries.of(node.config().engine());
            if (binaries.kind().isCompatibleWith(requiredKind)) {
                return new ScratchEngine.LaunchConfig(
                        binaries, node.config().engine().cache(), new AdminPoolFactory());
            }
            reason = "it has " + binaries.describe();
        } catch (EngineException e) {
            reason = String.valueOf(e.getMessage());
        }
        throw new ProblemException(new Problem(
                409,
                "no-scratch-engine",
                "This needs a scratch engine",
                node.localName() + " has no " + requiredKind.series() + " server program for a scratch engine: "
                        + reason,
                "Install the server program on the node's machine, and set ENGINE_BINARY to its path."));
    }

    @Override
    public boolean isLeader() {
        return node.view().role().writable();
    }

    @Override
    public RestoreFence fence() {
        return node.view().fence();
    }

    @Override
    public RestoreTarget restoreTarget() {
        MySqlProcess engine = engine();
        return new RestoreTarget(
                engine.access(),
                engine.family().statements(),
                connections::openBulk,
                fence(),
                () -> archive().committed().seq(),
                new Account(node.config().access().user(), "%"));
    }

    @Override
    public SqlSession connect(InetSocketAddress server, Caller caller, SqlConnections.Options options)
            throws SQLException {
        return connections.open(server, caller, options);
    }
}

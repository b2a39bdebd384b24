package io.shareddb.node.management;

import io.shareddb.api.admin.backup.BackupHost;
import io.shareddb.api.admin.settings.Configuration;
import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.backup.BackupEngine;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.spi.AdminCapabilities;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.log.history.LogHistory;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.proxy.AdminClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Gives backups and restores access to their node. Thread-safe. */
record NodeBackups(ManagementApi.Node node, AdminClient connections) implements BackupHost {
    @Override
    public BackupSettings settings() {
        return node.config().backups();
    }

    @Override
    public Configuration configuration() {
        return node.settings().configuration(node.engineSettings().replicatedValues());
    }

    @Override
    public StateStore store() {
        return new FileStateStore(node.layout().directory());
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
    public LogHistory history() {
        return node.history()
                .orElseThrow(() ->
                        new ProblemException(Problem.unavailable(node.localName() + " has not opened its log yet")));
    }

    @Override
    public long fetchLeaderSeq() {
        return node.members().stream()
                .filter(member -> member.id().equals(node.service().status().leader()))
                .mapToLong(leader -> node.peers()
                        .fetchReport(leader.clusterAddress())
                        .thenApply(report -> report.status().committedSeq())
                        .exceptionally(unreachable -> 0L)
                        .toCompletableFuture()
                        .join())
                .sum();
    }

    @Override
    public Membership membership() {
        return node.member().get().orElseThrow(this::notReady).membership();
    }

    @Override
    public boolean startedEmpty() {
        return node.member().get().filter(ClusterMember::startedEmpty).isPresent();
    }

    @Override
    public EngineProcess engine() {
        return node.member().get().flatMap(ClusterMember::snapshotEngine).orElseThrow(this::notReady);
    }

    private ProblemException notReady() {
        return new ProblemException(
                Problem.unavailable(node.localName() + " has no ready engine, or is becoming the leader"));
    }

    @Override
    public BackupEngine backupEngine() {
        return capabilities()
                .backupEngine(node.config().engine(), this::engine)
                .orElseThrow(() -> new ProblemException(Problem.notSupported("backup")));
    }

    @Override
    public RestoreEngine restoreEngine() {
        RestoreEngine.Cluster cluster = new RestoreEngine.Cluster(
                this::engine,
                connections.clusterLogin(),
                node.view().fence(),
                history(),
                node.config().access().user());
        return capabilities()
                .restoreEngine(cluster)
                .orElseThrow(() -> new ProblemException(Problem.notSupported("restore")));
    }

    private AdminCapabilities capabilities() {
        return node.member()
                .get()
                .filter(member -> member.engine().isPresent())
                .orElseThrow(this::notReady)
                .capabilities();
    }

    @Override
    public Optional<EngineKind> engineKind() {
        return node.member().get().flatMap(ClusterMember::engineKind);
    }

    @Override
    public List<String> requiredOptions() {
        return node.config().requiredOptions();
    }

    @Override
    public BackupEngine.ScratchProgram scratchProgram() {
        EngineKind requiredKind = engineKind().orElseThrow(this::notReady);
        try {
            return backupEngine().scratchProgram(requiredKind);
        } catch (EngineException e) {
            throw new ProblemException(new Problem(
                    409,
                    "no-scratch-engine",
                    "This needs a scratch engine",
                    node.localName() + " has no " + requiredKind.series() + " server program for a scratch engine: "
                            + e.getMessage(),
                    "Install the server program on the node's machine, and set ENGINE_BINARY to its path."));
        }
    }

    @Override
    public MemoryBudget memory() {
        return node.memory();
    }

    @Override
    public boolean isLeader() {
        return node.view().role().writable();
    }

    @Override
    public boolean hasUnfinishedRestore() {
        return node.view().fence().isUnfinished();
    }

    @Override
    public void deleteScratchLeftovers() throws IOException, InterruptedException {
        node.config().engineProvider().deleteScratchLeftovers(scratchDirectory());
    }

    @Override
    public SqlConnections connectionsTo(InetSocketAddress server) {
        return (caller, options) -> connections.open(server, caller, options);
    }
}

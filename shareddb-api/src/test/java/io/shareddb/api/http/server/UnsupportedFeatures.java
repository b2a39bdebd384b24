package io.shareddb.api.http.server;

import io.shareddb.api.admin.backup.BackupFeature;
import io.shareddb.api.admin.backup.BackupHost;
import io.shareddb.api.admin.backup.BackupHost.BackupSettings;
import io.shareddb.api.admin.backup.BackupSchedule;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.DirectoryStore;
import io.shareddb.api.admin.backup.store.TestCodecs;
import io.shareddb.api.admin.check.SelfCheck;
import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.v1.backup.BackupEndpoints;
import io.shareddb.api.v1.backup.RestoreEndpoints;
import io.shareddb.api.v1.cluster.CheckEndpoints;
import io.shareddb.api.v1.cluster.OperationEndpoints;
import io.shareddb.api.v1.data.DataEndpoints;
import io.shareddb.api.v1.data.QueryEndpoints;
import io.shareddb.api.v1.history.ChangeEndpoints;
import io.shareddb.api.v1.history.HistoryEndpoints;
import io.shareddb.api.v1.history.OriginEndpoints;
import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.Membership;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.backup.BackupEngine;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.LogHistory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A test fixture with the feature endpoints of a node whose engine family supports no optional feature. */
final class UnsupportedFeatures implements AutoCloseable {
    /** The id of an uploaded dump in the node's backup directory. */
    final String backupId = Backup.newId(Instant.EPOCH);

    private static final SqlConnections NO_SQL = (caller, options) -> {
        throw notSupported("SQL");
    };

    private final BackupFeature backups;
    private final List<EndpointGroup> groups;

    UnsupportedFeatures(ManagementService service, NodeRequests nodes, ClusterEndpointsFixture cluster, Path directory)
            throws IOException {
        Clock clock = Clock.systemUTC();
        backups = new BackupFeature(new Host(directory), cluster.monitor, nodes, cluster.operations);
        DirectoryStore store = backups.catalog().directory();
        store.add(
                new Backup(
                        backupId,
                        "dump",
                        Backup.Kind.uploaded,
                        Instant.EPOCH.toString(),
                        null,
                        null,
                        "",
                        backupId + ".sql",
                        0,
                        "",
                        0,
                        "node1",
                        "root",
                        Backup.Verification.NONE,
                        List.of(),
                        null),
                store.newFile());
        OperationEndpoints operations = new OperationEndpoints(cluster.operations, cluster.monitor, nodes);
        SelfCheck check = new SelfCheck(
                service, Optional::empty, () -> false, cluster.monitor, nodes, new FileStateStore(directory), clock);
        OriginEndpoints origins = new OriginEndpoints(this::noHistory, nodes, NodeId::value);
        groups = List.of(
                new BackupEndpoints(backups, operations, EndpointGroup.find(cluster.groups(), "PATCH", "/v1/settings")),
                new RestoreEndpoints(backups, operations, Set.of()),
                new CheckEndpoints(check, operations, nodes, () -> true),
                new DataEndpoints(NO_SQL),
                new QueryEndpoints(NO_SQL, backups::connectionsAt),
                new HistoryEndpoints(
                        this::noHistory,
                        () -> CompletableFuture.completedFuture(0),
                        origins,
                        NO_SQL,
                        Optional.empty(),
                        clock),
                new ChangeEndpoints(Optional::empty, this::noHistory, () -> false));
    }

    List<EndpointGroup> groups() {
        return groups;
    }

    @Override
    public void close() {
        backups.close();
    }

    private <T> Optional<T> noHistory() {
        throw notSupported("the transaction history");
    }

    private static ProblemException notSupported(String feature) {
        return new ProblemException(Problem.notSupported(feature));
    }

    private record Host(Path scratchDirectory) implements BackupHost {
        @Override
        public BackupSettings settings() {
            BackupSchedule never = new BackupSchedule(List.of(), false, 1, Duration.ofDays(1), 1);
            return new BackupSettings(
                    scratchDirectory, TestCodecs.of(""), Optional.empty(), Duration.ofSeconds(10), false, never);
        }

        @Override
        public Membership membership() {
            throw new UnsupportedOperationException();
        }

        @Override
        public FileStateStore store() {
            return new FileStateStore(scratchDirectory);
        }

        @Override
        public String defaultDatabase() {
            return "";
        }

        @Override
        public long reserveBytes() {
            return 0;
        }

        @Override
        public LogHistory history() {
            throw new AssertionError("an unsupported request must not read the log");
        }

        @Override
        public long fetchLeaderSeq() {
            return 0;
        }

        @Override
        public boolean startedEmpty() {
            return true;
        }

        @Override
        public EngineProcess engine() {
            throw new AssertionError("an unsupported request must not use the engine");
        }

        @Override
        public BackupEngine backupEngine() {
            throw notSupported("backup");
        }

        @Override
        public RestoreEngine restoreEngine() {
            throw notSupported("restore");
        }

        @Override
        public MemoryBudget memory() {
            return new MemoryBudget(0);
        }

        @Override
        public BackupEngine.ScratchProgram scratchProgram() {
            throw notSupported("backup");
        }

        @Override
        public boolean isLeader() {
            return true;
        }

        @Override
        public boolean hasUnfinishedRestore() {
            return false;
        }

        @Override
        public void deleteScratchLeftovers() {}

        @Override
        public SqlConnections connectionsTo(InetSocketAddress server) {
            return NO_SQL;
        }
    }
}

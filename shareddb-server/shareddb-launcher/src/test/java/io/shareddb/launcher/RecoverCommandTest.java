package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.peer.ClusterServer;
import io.shareddb.api.peer.ClusterService;
import io.shareddb.api.peer.ClusterService.AccountQuery;
import io.shareddb.api.peer.ClusterService.AccountResponse;
import io.shareddb.api.peer.ClusterService.PasswordRequest;
import io.shareddb.api.peer.ClusterService.PasswordResult;
import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
import io.shareddb.cluster.peer.OperationService.DrainRequest;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.OperationService.TransferRequest;
import io.shareddb.cluster.peer.OperationService.TransferResult;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.role.reconcile.ReplicaCopy;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.history.outcome.WriteFence;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.snapshot.SnapshotFormat;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.launcher.CommandLineTest.Outcome;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.log.NodeId;
import io.shareddb.log.segment.DirectoryDisk;
import io.shareddb.log.segment.Disk;
import io.shareddb.log.segment.TermStore;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.FormatFile;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.layout.PidFile;
import io.shareddb.node.tls.NodeTrust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Tests {@code cluster recover} on a stopped node of a three-node cluster, in the directory layout of {@code up}. Some
 * tests also run a second node.
 */
class RecoverCommandTest {
    private static final NodeId SECOND_NODE = new NodeId("node2-00000000000b");
    private static final NodeId LOST_NODE = new NodeId("node3-00000000000c");
    private static final int CLOSED_PORT = 1; // No process listens on this port.

    // Secrets in the form of a random key need no scrypt.
    private static final String SECRET = "key:" + "a".repeat(64);
    private static final String OTHER_SECRET = "key:" + "b".repeat(64);

    @TempDir
    Path clusterDirectory;

    private Path nodeDirectory;
    private @Nullable ClusterServer server;
    private @Nullable PeerReport report;

    @BeforeEach
    void resolveNodeDirectory() {
        nodeDirectory = clusterDirectory.resolve("node1");
    }

    @AfterEach
    void stop() throws Exception {
        if (server != null) {
            server.close();
        }
        LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
        logging.reset(); // The command has reconfigured logging.
        new ContextInitializer(logging).autoConfig();
    }

    /**
     * Creates the data directory of the surviving node and returns the cluster's membership.
     *
     * @param port the cluster port of the second node
     */
    private Membership createSurvivor(int port) throws IOException {
        FormatFile.claim(new NodeLayout(Files.createDirectories(nodeDirectory)), "mysql");
        FileStateStore store = new FileStateStore(nodeDirectory);
        LocalNode local = LocalNode.open(store, "node1");
        Membership membership = new Membership(
                "c1",
                "shop",
                List.of(
                        member(local.id(), "node1", CLOSED_PORT),
                        member(SECOND_NODE, "node2", port),
                        member(LOST_NODE, "node3", CLOSED_PORT)),
                null,
                List.of());
        local.acceptPlan(membership);
        local.markFormed(membership);
        try (Disk disk = DirectoryDisk.open(new NodeLayout(nodeDirectory).log())) {
            TermStore.open(disk)
                    .save(new TermStore.State(
                            "c1", local.id(), true, membership.ids(), membership.ids(), 1, Optional.empty()));
        }
        return membership;
    }

    private static Member member(NodeId id, String name, int port) {
        return new Member(id, name, "127.0.0.1", 3307, port, 8008, NodeKind.FULL);
    }

    /**
     * Starts the second node, which authenticates its peers with {@code secret}.
     *
     * @return the cluster port of the node
     */
    private int startSecondNode(String secret) throws IOException {
        NodeConfig config = NodeConfig.read(
                Map.of("DB_INIT_PASS", "any", "CLUSTER_SECRET", secret, "CLUSTER_NAME", "shop", "CLUSTER_SIZE", "1"),
                Map.of());
        Optional<NodeTls> tls = NodeTrust.of(config).tls();
        ClusterServer started = new ClusterServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Optional.empty(),
                "node2",
                tls,
                new ReportOnlyService());
        server = started;
        return started.address().getPort();
    }

    private void stubPeerReport(Membership membership, int port) {
        stubPeerReport(membership, port, 0);
    }

    private void stubPeerReport(Membership membership, int port, long committedSeq) {
        report = new PeerReport(
                "shop",
                3,
                member(SECOND_NODE, "node2", port),
                membership,
                true,
                null,
                null,
                NodeStatus.withoutEngine(NodeState.FOLLOWING, "", 1, null, committedSeq),
                null,
                membership.members(),
                null,
                null,
                null,
                null);
    }

    private void writeUpCredentials(String secret) throws IOException {
        Files.writeString(clusterDirectory.resolve("password"), "of clients\n");
        Files.writeString(clusterDirectory.resolve("cluster.secret"), secret + "\n");
    }

    private Outcome recover(String... options) {
        String[] arguments = new String[options.length + 3];
        arguments[0] = "cluster";
        arguments[1] = "recover";
        arguments[2] = nodeDirectory.toString();
        System.arraycopy(options, 0, arguments, 3, options.length);
        return CommandLineTest.run(arguments);
    }

    private boolean isUnchanged() {
        return Files.notExists(nodeDirectory.resolve("recovery.json"));
    }

    @Test
    void recoveryWithoutPasswordShowsTheStateAndChangesNothing() throws IOException {
        createSurvivor(CLOSED_PORT);

        Outcome preview = recover();
        Outcome refused = recover("--yes");

        assertThat(preview.exitCode()).as(preview.err()).isZero();
        assertThat(preview.out())
                .contains("unknown: not contacted", "Chosen: node1-")
                .contains(
                        "Nothing was changed.",
                        "refuses --yes while the other nodes cannot be contacted: DB_INIT_PASS: not set");
        assertThat(refused.exitCode()).isEqualTo(ExitCodes.REFUSED);
        assertThat(refused.err()).contains("DB_INIT_PASS_FILE", "--without-asking", "Nothing was changed");
        assertThat(isUnchanged()).isTrue();
    }

    @Test
    void archiveThatCannotBeReadNeedsAnExplicitChoice() throws IOException {
        createSurvivor(CLOSED_PORT);
        writeUpCredentials(SECRET);

        Outcome refused = recover("--yes", "--backup-target", "/absent");

        assertThat(refused.exitCode()).as(refused.err()).isEqualTo(ExitCodes.REFUSED);
        assertThat(refused.err()).contains("/absent", "--ignore-archive");
        assertThat(isUnchanged()).isTrue();
        assertThat(recover("--yes", "--backup-target", "/absent", "--ignore-archive")
                        .exitCode())
                .isZero();
    }

    @Test
    void withoutAskingOptionSkipsThePeerCheck() throws IOException {
        createSurvivor(CLOSED_PORT);

        Outcome recovered = recover("--yes", "--without-asking");

        assertThat(recovered.exitCode()).as(recovered.err()).isZero();
        assertThat(recovered.out()).contains("Done: [node1-");
        assertThat(isUnchanged()).isFalse();
    }

    @Test
    void secretStoredByUpIsUsedToContactPeers() throws IOException {
        int port = startSecondNode(SECRET);
        stubPeerReport(createSurvivor(port), port);
        writeUpCredentials(SECRET);

        Outcome refused = recover("--yes");

        assertThat(refused.exitCode()).isEqualTo(ExitCodes.REFUSED);
        assertThat(refused.out()).contains("running: FOLLOWING").contains("unreachable: 127.0.0.1:" + CLOSED_PORT);
        assertThat(refused.err()).contains("2 of the 3 voters", "no recovery is needed");
        assertThat(isUnchanged()).isTrue();
    }

    @Test
    void unreachableNodesAreTreatedAsLost() throws IOException {
        createSurvivor(CLOSED_PORT);
        writeUpCredentials(SECRET);

        Outcome recovered = recover("--yes");

        assertThat(recovered.exitCode()).as(recovered.err()).isZero();
        assertThat(recovered.out()).contains("Done: [node1-");
    }

    @Test
    void nodeThatRejectsTheRequestIsNotTreatedAsLost() throws IOException {
        int port = startSecondNode(OTHER_SECRET);
        stubPeerReport(createSurvivor(port), port);
        writeUpCredentials(SECRET);

        Outcome preview = recover();
        Outcome refused = recover("--yes");

        assertThat(preview.out()).contains("unknown: 127.0.0.1:" + port);
        assertThat(refused.exitCode()).isEqualTo(ExitCodes.REFUSED);
        assertThat(refused.err())
                .contains(
                        "the state of these nodes is unknown: " + SECOND_NODE,
                        "--without-asking",
                        "Nothing was changed")
                .doesNotContain(LOST_NODE.value());
        assertThat(isUnchanged()).isTrue();
    }

    @Test
    void missingDirectoryIsNotCreated() throws IOException {
        writeUpCredentials(SECRET);

        assertThat(recover("--yes").exitCode()).isEqualTo(ExitCodes.REFUSED);
        assertThat(nodeDirectory).doesNotExist();
    }

    @Test
    void runningNodeWithMoreTransactionsPreventsTheRecovery() throws IOException {
        int port = startSecondNode(SECRET);
        Membership membership = createSurvivor(port);
        stubPeerReport(membership, port, 7);
        writeUpCredentials(SECRET);
        NodeId self = membership.ids().get(0);
        try (Disk disk = DirectoryDisk.open(new NodeLayout(nodeDirectory).log())) { // The running node does not vote.
            TermStore.open(disk)
                    .save(new TermStore.State(
                            "c1", self, true, membership.ids(), List.of(self, LOST_NODE), 1, Optional.empty()));
        }

        assertRefused("is running and has transactions up to 7");
    }

    @Test
    void directoryOfARunningNodeIsRefused() throws IOException {
        createSurvivor(CLOSED_PORT);
        PidFile lock = PidFile.acquire(new NodeLayout(nodeDirectory).operatorPid());

        try (lock) {
            assertRefused("Stop that node first");
        }
    }

    @Test
    void replicaSetMemberWithoutItsDatabaseIsRefused() throws IOException {
        createSurvivor(CLOSED_PORT);
        new ReplicaCopy(true).write(new FileStateStore(nodeDirectory));

        assertRefused("holds no database");
    }

    @Test
    void directoryOfAnUnknownFamilyIsNotChanged() throws IOException {
        createSurvivor(CLOSED_PORT);
        Files.writeString(new NodeLayout(nodeDirectory).format(), "3 other\n");

        assertThat(recover("--yes", "--without-asking").err()).contains("unknown engine family");
        assertThat(isUnchanged()).isTrue();
    }

    @Test
    void confirmedRecoveryResumesWithItsOriginalPlan() throws IOException {
        NodeId self = createSurvivor(CLOSED_PORT).ids().get(0);
        FileStateStore store = new FileStateStore(nodeDirectory);
        RecoveryPlan plan = new RecoveryPlan("c1", "c2", self, List.of(self), 2, "noon", false, null, null);
        plan.write(store);

        assertThat(recover("--yes").out()).contains("Resuming the unfinished recovery of noon");
        assertThat(RecoveryPlan.read(store)).contains(plan.asFinished());
    }

    private void assertRefused(String reason) {
        Outcome refused = recover("--yes", "--without-asking");
        assertThat(refused.exitCode()).isEqualTo(ExitCodes.REFUSED);
        assertThat(refused.err()).contains(reason);
        assertThat(isUnchanged()).isTrue();
    }

    /** A cluster service that supports only status reports. */
    private final class ReportOnlyService implements ClusterService {
        @Override
        public PeerReport report() {
            return Objects.requireNonNull(report);
        }

        @Override
        public Membership acceptPlan(Membership plan) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<JoinResult> join(JoinRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<AccountResponse> accounts(AccountQuery query) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<PasswordResult> changePassword(PasswordRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<WriteFence> writeFence() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Long> captureMarker() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Member> announce(Member member) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ForwardedResponse handleForwarded(ForwardedRequest request) {
            throw new ProblemException(Problem.notFound(request.path()));
        }

        @Override
        public Optional<SnapshotSource> snapshot(SnapshotFormat format) {
            return Optional.empty();
        }

        @Override
        public CompletionStage<TransferResult> transfer(TransferRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<DrainRequest> drain(DrainRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<RemoveRequest> remove(RemoveRequest request) {
            throw new UnsupportedOperationException();
        }
    }
}

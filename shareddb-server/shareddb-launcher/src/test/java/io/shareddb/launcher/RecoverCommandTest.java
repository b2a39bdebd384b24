package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.peer.ClusterServer;
import io.shareddb.api.peer.ClusterService;
import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.peer.AccountAnswer;
import io.shareddb.cluster.peer.AccountQuery;
import io.shareddb.cluster.peer.DrainRequest;
import io.shareddb.cluster.peer.JoinRequest;
import io.shareddb.cluster.peer.JoinResult;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PasswordRequest;
import io.shareddb.cluster.peer.PasswordResult;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.peer.RemoveRequest;
import io.shareddb.cluster.peer.TransferRequest;
import io.shareddb.cluster.peer.TransferResult;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.snapshot.CopyForm;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.launcher.CommandLineTest.Outcome;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.log.NodeId;
import io.shareddb.log.segment.DirectoryDisk;
import io.shareddb.log.segment.Disk;
import io.shareddb.log.segment.TermStore;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.node.config.NodeConfig;
import io.shareddb.node.layout.NodeLayout;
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
    private static final NodeId OTHER = new NodeId("node2-00000000000b");
    private static final NodeId GONE = new NodeId("node3-00000000000c");
    private static final int NOBODY = 1; // No process listens on this port.

    @TempDir
    Path cluster;

    private Path directory;
    private @Nullable ClusterServer server;
    private @Nullable PeerReport report;

    @BeforeEach
    void place() {
        directory = cluster.resolve("node1");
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
    private Membership survivor(int port) throws IOException {
        FileStateStore store = new FileStateStore(directory);
        LocalNode local = LocalNode.open(store, "node1");
        Membership formation = new Membership(
                "c1",
                "shop",
                List.of(
                        member(local.id(), "node1", NOBODY),
                        member(OTHER, "node2", port),
                        member(GONE, "node3", NOBODY)));
        local.agree(formation);
        local.markFormed(formation);
        try (Disk disk = DirectoryDisk.open(new NodeLayout(directory).log())) {
            TermStore.open(disk)
                    .save(new TermStore.State(
                            "c1", local.id(), true, formation.ids(), formation.ids(), 1, Optional.empty()));
        }
        return formation;
    }

    private static Member member(NodeId id, String name, int port) {
        return new Member(id, name, "127.0.0.1", 3307, port, 8008);
    }

    /**
     * Starts the second node, which authenticates its peers with {@code secret}.
     *
     * @return the cluster port of the node
     */
    private int runs(String secret) throws IOException {
        NodeConfig config = NodeConfig.read(
                Map.of("DB_INIT_PASS", "any", "CLUSTER_SECRET", secret, "CLUSTER_NAME", "shop", "CLUSTER_SIZE", "1"),
                Map.of());
        Optional<NodeTls> tls = NodeTrust.of(config).tls();
        ClusterServer started = new ClusterServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "node2", tls, new Reports());
        server = started;
        return started.address().getPort();
    }

    private void says(Membership formation, int port) {
        report = new PeerReport(
                "shop",
                3,
                member(OTHER, "node2", port),
                formation,
                true,
                null,
                null,
                NodeStatus.withoutEngine(NodeState.FOLLOWING, "", 1, null, 0),
                null,
                formation.members(),
                null);
    }

    private void keptByUp(String secret) throws IOException {
        Files.writeString(cluster.resolve("password"), "of clients\n");
        Files.writeString(cluster.resolve("cluster.secret"), secret + "\n");
    }

    private Outcome recover(String... more) {
        String[] arguments = new String[more.length + 3];
        arguments[0] = "cluster";
        arguments[1] = "recover";
        arguments[2] = directory.toString();
        System.arraycopy(more, 0, arguments, 3, more.length);
        return CommandLineTest.run(arguments);
    }

    private boolean unchanged() {
        return Files.notExists(directory.resolve("recovery.json"));
    }

    @Test
    void withoutThePasswordItShowsWhatIsThereAndDoesNothing() throws IOException {
        survivor(NOBODY);

        Outcome shown = recover();
        Outcome refused = recover("--yes");

        assertThat(shown.exitCode()).as(shown.err()).isZero();
        assertThat(shown.out())
                .contains("unknown: not contacted", "Chosen: node1-")
                .contains(
                        "Nothing was changed.",
                        "refuses --yes while the other nodes cannot be contacted: DB_INIT_PASS: not set");
        assertThat(refused.exitCode()).isEqualTo(ExitCodes.REFUSED);
        assertThat(refused.err()).contains("DB_INIT_PASS_FILE", "--without-asking", "Nothing was changed");
        assertThat(unchanged()).isTrue();
    }

    @Test
    void whoKnowsThatTheOthersAreLostCanSaySo() throws IOException {
        survivor(NOBODY);

        Outcome done = recover("--yes", "--without-asking");

        assertThat(done.exitCode()).as(done.err()).isZero();
        assertThat(done.out()).contains("Done: [node1-");
        assertThat(unchanged()).isFalse();
    }

    @Test
    void secretThatUpKeepsIsEnoughToAsk() throws IOException {
        int port = runs("kept by up");
        says(survivor(port), port);
        keptByUp("kept by up");

        Outcome refused = recover("--yes");

        assertThat(refused.exitCode()).isEqualTo(ExitCodes.REFUSED);
        assertThat(refused.out()).contains("running: FOLLOWING").contains("unreachable: 127.0.0.1:" + NOBODY);
        assertThat(refused.err()).contains("2 of the 3 voters", "no recovery is needed");
        assertThat(unchanged()).isTrue();
    }

    @Test
    void nodesThatDoNotAnswerAreTakenForLost() throws IOException {
        survivor(NOBODY);
        keptByUp("kept by up");

        Outcome done = recover("--yes");

        assertThat(done.exitCode()).as(done.err()).isZero();
        assertThat(done.out()).contains("Done: [node1-");
    }

    @Test
    void nodeThatRefusesTheQuestionMayLive() throws IOException {
        int port = runs("another one");
        says(survivor(port), port);
        keptByUp("kept by up");

        Outcome shown = recover();
        Outcome refused = recover("--yes");

        assertThat(shown.out()).contains("unknown: 127.0.0.1:" + port);
        assertThat(refused.exitCode()).isEqualTo(ExitCodes.REFUSED);
        assertThat(refused.err())
                .contains("the state of these nodes is unknown: " + OTHER, "--without-asking", "Nothing was changed")
                .doesNotContain(GONE.value());
        assertThat(unchanged()).isTrue();
    }

    @Test
    void directoryThatIsNotThereIsNotMade() throws IOException {
        keptByUp("kept by up");

        assertThat(recover("--yes").exitCode()).isEqualTo(ExitCodes.REFUSED);
        assertThat(directory).doesNotExist();
    }

    /** A cluster service that supports only status reports. */
    private final class Reports implements ClusterService {
        @Override
        public PeerReport report() {
            return Objects.requireNonNull(report);
        }

        @Override
        public Membership agree(Membership plan) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<JoinResult> join(JoinRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<AccountAnswer> accounts(AccountQuery query) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<PasswordResult> password(PasswordRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void announce(Member member) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ForwardedResponse manage(ForwardedRequest request) {
            throw new ProblemException(Problem.notFound(request.path()));
        }

        @Override
        public Optional<SnapshotSource> snapshot(CopyForm form) {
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

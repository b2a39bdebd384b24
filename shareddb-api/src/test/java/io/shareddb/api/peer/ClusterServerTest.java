package io.shareddb.api.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.http.HttpServer;
import io.shareddb.api.peer.ClusterService.AccountQuery;
import io.shareddb.api.peer.ClusterService.AccountResponse;
import io.shareddb.api.peer.ClusterService.PasswordRequest;
import io.shareddb.api.peer.ClusterService.PasswordResult;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.OperationService.DrainRequest;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.OperationService.TransferRequest;
import io.shareddb.cluster.peer.OperationService.TransferResult;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.history.outcome.WriteFence;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.snapshot.SnapshotFormat;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.SnapshotReader;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.engine.snapshot.SnapshotWriter;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.transport.Dialer;
import io.shareddb.testing.Depth;
import io.shareddb.testing.LogCheck;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ClusterServerTest {
    private static final Optional<NodeTls> TLS = tls("node1", "geheim");
    private static final NodeId CALLER = new NodeId("caller");

    private final Member member = new Member(new NodeId("a"), "node1", "127.0.0.1", 3307, 7071, 8008, NodeKind.FULL);
    private final Membership membership = new Membership("c1", "shop", List.of(member), null, List.of());
    private final Members log = new Members(7, List.of(member.id(), new NodeId("b")), List.of(member.id()));
    private final List<Member> announced = new CopyOnWriteArrayList<>();
    private Optional<SnapshotSource> source = Optional.empty();
    private volatile long committedSeq = 9;

    private final ClusterService service = new ClusterService() {
        @Override
        public PeerReport report() {
            NodeStatus status = new NodeStatus(
                    NodeState.FOLLOWING,
                    "",
                    3,
                    new NodeId("b"),
                    false,
                    true,
                    committedSeq,
                    8,
                    0.5,
                    42,
                    null,
                    null,
                    null);
            return new PeerReport(
                    "shop",
                    3,
                    member,
                    membership,
                    true,
                    null,
                    null,
                    status,
                    log,
                    List.of(member),
                    null,
                    null,
                    null,
                    null);
        }

        @Override
        public Membership acceptPlan(Membership plan) {
            if (!plan.clusterName().equals("shop")) {
                throw new IllegalArgumentException("plan: cluster 'office' (expected: 'shop')");
            }
            return plan;
        }

        @Override
        public CompletionStage<TransferResult> transfer(TransferRequest request) {
            return CompletableFuture.failedFuture(new OperationException("a does not lead"));
        }

        @Override
        public CompletionStage<DrainRequest> drain(DrainRequest request) {
            return CompletableFuture.completedFuture(request);
        }

        @Override
        public CompletionStage<RemoveRequest> remove(RemoveRequest request) {
            return CompletableFuture.completedFuture(request);
        }

        @Override
        public CompletionStage<JoinResult> join(JoinRequest request) {
            return CompletableFuture.completedFuture(
                    new JoinResult(membership, List.of(member, request.member()), null));
        }

        @Override
        public CompletionStage<AccountResponse> accounts(AccountQuery query) {
            if (query.user().equals("early")) {
                throw new OperationException("the engine has not started");
            }
            return CompletableFuture.completedFuture(new AccountResponse(
                    List.of(new EngineAccount(query.user(), "%", "mysql_native_password", "2a41", false))));
        }

        @Override
        public CompletionStage<PasswordResult> changePassword(PasswordRequest request) {
            return CompletableFuture.completedFuture(
                    new PasswordResult(request.account().equals("new")));
        }

        @Override
        public CompletionStage<WriteFence> writeFence() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Long> captureMarker() {
            return CompletableFuture.completedFuture(17L);
        }

        @Override
        public CompletionStage<Member> announce(Member peer) {
            announced.add(peer);
            return CompletableFuture.completedFuture(peer);
        }

        @Override
        public ForwardedResponse handleForwarded(ForwardedRequest request) {
            throw new ProblemException(Problem.notFound(request.path()));
        }

        @Override
        public Optional<SnapshotSource> snapshot(SnapshotFormat form) {
            return source;
        }
    };
    private final ClusterServer server = new ClusterServer(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Optional.empty(), "node1", TLS, service);

    private final PeerAddress address =
            new PeerAddress("127.0.0.1", server.address().getPort());
    private final Member donor = new Member(
            new NodeId("a"), "node1", "127.0.0.1", 3307, server.address().getPort(), 8008, NodeKind.FULL);
    private final HttpPeerClient client = new HttpPeerClient(CALLER, tls("node2", "geheim"));

    private static Optional<NodeTls> tls(String node, String secret) {
        return Optional.of(NodeTls.ofSecret(node, secret.getBytes(StandardCharsets.UTF_8), Optional.empty()));
    }

    private final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.shareddb.api.http");
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel() == Level.WARN) {
                warnings.add(event.getFormattedMessage());
            }
        }
    };

    @BeforeEach
    void captureWarnings() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void close() {
        logger.detachAppender(appender);
        client.close();
        server.close();
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private static PeerException awaitFailure(CompletionStage<?> stage) {
        try {
            stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            return (PeerException) Objects.requireNonNull(e.getCause());
        }
        throw new AssertionError("expected a failure");
    }

    @Test
    void peerThatDiesDuringItsRequestCausesNoErrorInTheLog() {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        String request = "POST /v1/join HTTP/1.1\r\nHost: localhost\r\n"
                + "Content-Type: application/json\r\nContent-Length: 100\r\n\r\n{";

        List<String> errors = LogCheck.errorsDuring(() -> {
            try (ClusterServer plain = new ClusterServer(
                            new InetSocketAddress(loopback, 0), Optional.empty(), "node1", Optional.empty(), service);
                    Socket peer = new Socket(loopback, plain.address().getPort())) {
                peer.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                peer.shutdownOutput();
                assertThat(peer.getInputStream().readAllBytes()).asString().isEmpty();
            }
        });

        assertThat(errors).isEmpty();
    }

    @Test
    void openConnectionEndsWhenThePeersSecretIsDropped() {
        NodeTls own = tls("node1", "geheim").orElseThrow();
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (ClusterServer rotating =
                new ClusterServer(anyPort, Optional.empty(), "node1", Optional.of(own), service)) {
            PeerAddress peer = new PeerAddress("127.0.0.1", rotating.address().getPort());
            CompletableFuture<Boolean> opened = new CompletableFuture<>();
            CompletionStage<Void> watch = client.watchReports(peer, _ -> {
                opened.complete(true);
                return true;
            });
            assertThat(opened).succeedsWithin(Duration.ofSeconds(20));
            assertThat(client.fetchReport(peer)).succeedsWithin(Duration.ofSeconds(20));

            own.useSecrets("another".getBytes(StandardCharsets.UTF_8), Optional.empty(), false);

            assertThat(watch.handle((_, _) -> true)).succeedsWithin(Duration.ofSeconds(20));
            assertThat(client.fetchReport(peer)).failsWithin(Duration.ofSeconds(20));
        }
    }

    /** A node sends this query to its peers when a client connects while the cluster is starting. */
    @Test
    void synchronousOperationFailureReachesCaller() {
        assertThatThrownBy(() -> await(client.fetchAccounts(address, new AccountQuery("early", 0))))
                .hasMessageContaining("the engine has not started");
    }

    @Test
    void returnsAccountsAndChangesPasswords() {
        assertThat(await(client.fetchAccounts(address, new AccountQuery("app", 0)))
                        .accounts())
                .containsExactly(new EngineAccount("app", "%", "mysql_native_password", "2a41", false));
        assertThat(await(client.setPassword(address, new PasswordRequest("new", "a password"))))
                .isEqualTo(new PasswordResult(true));
    }

    @Test
    void operationsSucceedOrFailWithReason() {
        RemoveRequest removal = new RemoveRequest("b", false);
        assertThat(await(client.remove(address, removal))).isEqualTo(removal);
        Member replica = new Member(new NodeId("r"), "r", "127.0.0.1", 3307, 7071, 8008, NodeKind.REPLICA);
        assertThat(await(client.join(address, new JoinRequest("shop", replica, true, false))))
                .isEqualTo(new JoinResult(membership, List.of(member, replica), null));
        await(client.announce(address, replica));
        assertThat(announced).containsExactly(replica);
        assertThat(await(client.fetchReport(address)).log()).isEqualTo(log);
        assertThat(await(client.captureMarker(address))).isEqualTo(17);
        DrainRequest drain = new DrainRequest("a", true);
        assertThat(await(client.drain(address, drain))).isEqualTo(drain);
        assertThat(client.transfer(address, new TransferRequest("b", false)))
                .failsWithin(Duration.ofSeconds(5))
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(OperationException.class)
                .withMessage("a does not lead");
    }

    @Test
    void reportContainsIdentityAndStatus() {
        PeerReport report = await(client.fetchReport(address));
        assertThat(report.member()).isEqualTo(member);
        assertThat(report.agreed()).isEqualTo(membership);
        assertThat(report.status().leader()).isEqualTo(new NodeId("b"));
        assertThat(report.status().lagSeconds()).isEqualTo(0.5);
    }

    @Test
    void watchDeliversChangesAndConfirmsAnUnchangedReport() {
        List<Long> received = new CopyOnWriteArrayList<>();
        await(client.watchReports(address, report -> {
            received.add(report.status().committedSeq());
            committedSeq = 10;
            return received.size() < 3;
        }));
        assertThat(received).containsExactly(9L, 10L, 10L);
    }

    @Test
    void watchEndsWithTheServerAndTheNextOneFails() throws InterruptedException {
        CountDownLatch watching = new CountDownLatch(1);
        PeerAddress watched;
        CompletionStage<Void> watch;
        try (ClusterServer stopping = new ClusterServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Optional.empty(), "node1", TLS, service)) {
            watched = new PeerAddress("127.0.0.1", stopping.address().getPort());
            watch = client.watchReports(watched, report -> {
                watching.countDown();
                return true;
            });
            assertThat(watching.await(30, TimeUnit.SECONDS)).isTrue();
        }
        await(watch);
        assertThat(awaitFailure(client.watchReports(watched, report -> true)).reason())
                .isEqualTo(PeerException.Reason.UNREACHABLE);
    }

    @Test
    void watchIgnoresATruncatedLine() {
        List<PeerReport> received = new CopyOnWriteArrayList<>();
        try (HttpServer peer = peerThatSends(Json.toText(service.report()) + "\n{\"member\":")) {
            await(client.watchReports(
                    new PeerAddress("127.0.0.1", peer.address().getPort()), received::add));
        }
        assertThat(received).containsExactly(service.report());
    }

    @Test
    void watchRejectsAnEndlessLine() {
        try (HttpServer peer = peerThatSends(" ".repeat(2 << 20))) {
            PeerAddress watched = new PeerAddress("127.0.0.1", peer.address().getPort());
            assertThat(awaitFailure(client.watchReports(watched, report -> true)))
                    .hasMessageContaining("a line of more than");
        }
    }

    private static HttpServer peerThatSends(String body) {
        return HttpServer.startForNodes(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                false,
                TLS,
                "node1",
                exchange -> exchange.getResponseSender().send(body));
    }

    @Test
    void watchFailsWhenTheLinesStop() {
        // An unchanged report is confirmed only after a second.
        try (HttpPeerClient impatient = new HttpPeerClient(CALLER, TLS, new Dialer(), Duration.ofMillis(400))) {
            PeerException failure = awaitFailure(impatient.watchReports(address, report -> true));
            assertThat(failure.reason()).isEqualTo(PeerException.Reason.UNREACHABLE);
            assertThat(failure).hasMessageContaining("timed out");
        }
    }

    @Test
    void watchEndsWhenTheClientIsClosed() throws InterruptedException {
        CountDownLatch watching = new CountDownLatch(1);
        CompletionStage<Void> watch;
        try (HttpPeerClient closing = new HttpPeerClient(CALLER, TLS)) {
            watch = closing.watchReports(address, report -> {
                watching.countDown();
                return true;
            });
            assertThat(watching.await(30, TimeUnit.SECONDS)).isTrue();
        }
        await(watch);
    }

    @Test
    void openConnectionsDoNotHideARenewalThatThePeerRejects() {
        Optional<NodeTls> renewable = tls("node3", "geheim");
        try (HttpPeerClient renewing = new HttpPeerClient(CALLER, renewable)) {
            await(renewing.fetchReport(address));
            await(renewing.watchReports(address, report -> {
                renewable.orElseThrow().replaceWith(tls("node3", "other").orElseThrow());
                return true;
            }));
            assertThat(awaitFailure(renewing.fetchReport(address)).reason()).isEqualTo(PeerException.Reason.REFUSED);
        }
    }

    @Test
    void watchWithTheWrongSecretIsRefused() {
        try (HttpPeerClient untrusted = new HttpPeerClient(CALLER, tls("node3", "other"))) {
            assertThat(awaitFailure(untrusted.watchReports(address, report -> true))
                            .reason())
                    .isEqualTo(PeerException.Reason.REFUSED);
        }
    }

    @Test
    void everyKindOfRequestUsesTheLastKnownAddressWhileTheNameServerIsDown() throws IOException {
        AtomicBoolean nameServerUp = new AtomicBoolean(true);
        Dialer dialer = new Dialer(name -> nameServerUp.get() ? server.address() : name);
        Member named = new Member(member.id(), "node1", "db1.invalid", 3307, address.port(), 8008, NodeKind.FULL);
        source = Optional.of((out, progress) -> {
            out.write(7);
            return position();
        });
        try (HttpPeerClient before = new HttpPeerClient(CALLER, TLS, dialer, Duration.ofSeconds(30))) {
            await(before.fetchReport(named.clusterAddress()));
        }

        nameServerUp.set(false);

        // A second client has no open connection that could hide a lookup.
        try (HttpPeerClient during = new HttpPeerClient(CALLER, TLS, dialer, Duration.ofSeconds(30))) {
            await(during.watchReports(named.clusterAddress(), report -> false));
            assertThat(await(during.captureMarker(named.clusterAddress()))).isEqualTo(17);
            try (InputStream snapshot = during.open(named, SnapshotFormat.ROWS)) {
                assertThat(snapshot.readAllBytes()).containsExactly(7);
            }
            assertThat(awaitFailure(during.fetchReport(new PeerAddress("db2.invalid", 7071))))
                    .hasMessage("db2.invalid:7071: unknown host name: db2.invalid");
        }
    }

    @Test
    void bootstrapPlanIsAccepted() {
        assertThat(await(client.propose(address, membership))).isEqualTo(membership);
    }

    @Test
    void bootstrapPlanOfAnotherClusterIsRejectedWithReason() {
        assertThat(client.propose(address, new Membership("c2", "office", List.of(member), null, List.of())))
                .failsWithin(Duration.ofSeconds(5))
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(OperationException.class)
                .withMessageContaining("office");
    }

    @Test
    void wrongSecretIsRejectedAndReportedOnBothSides() throws Exception {
        try (HttpPeerClient untrusted = new HttpPeerClient(CALLER, tls("node3", "other"))) {
            PeerException failure = awaitFailure(untrusted.fetchReport(address));
            assertThat(failure.reason()).isEqualTo(PeerException.Reason.REFUSED);
            assertThat(failure)
                    .hasMessageContaining("its certificate (CN=node1 of ")
                    .hasMessageContaining("is CLUSTER_SECRET the same on all nodes?");
            assertThat(warnings.poll(10, TimeUnit.SECONDS))
                    .startsWith("node1 has no connection with a peer at 127.0.0.1:")
                    .contains("it rejects this node's certificate");
            assertThatThrownBy(() -> untrusted.open(donor, SnapshotFormat.ROWS)).hasMessageContaining("CLUSTER_SECRET");
        }
    }

    @Test
    void clientWithoutCertificateIsRejected() throws Exception {
        HttpClient anonymous =
                HttpClient.newBuilder().sslContext(TrustAllManager.context()).build();
        HttpRequest request = HttpRequest.newBuilder(uri("/v1/node")).build();
        assertThatThrownBy(() -> anonymous.send(request, HttpResponse.BodyHandlers.ofString()))
                .isInstanceOf(IOException.class);
        assertThat(warnings.poll(10, TimeUnit.SECONDS))
                .startsWith("node1 has no connection with a peer at 127.0.0.1:")
                .contains("has no certificate");
    }

    @Test
    void plainHttpClientIsRejected() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), address.port())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream()
                    .write("GET /v1/node HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            byte[] response = socket.getInputStream().readAllBytes();
            assertThat(new String(response, StandardCharsets.ISO_8859_1)).doesNotContain("HTTP");
        }
        assertThat(warnings.poll(10, TimeUnit.SECONDS)).contains("CLUSTER_TLS=off");
    }

    @Test
    void crossSiteRequestIsRejectedWithoutTls() throws Exception {
        InetSocketAddress anyFreePort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (ClusterServer plain =
                        new ClusterServer(anyFreePort, Optional.empty(), "node1", Optional.empty(), service);
                HttpPeerClient peer = new HttpPeerClient(CALLER, Optional.empty())) {
            int port = plain.address().getPort();
            assertThat(await(peer.fetchReport(new PeerAddress("127.0.0.1", port)))
                            .member())
                    .isEqualTo(member);
            HttpRequest page = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/node"))
                    .header("Origin", "http://evil.example")
                    .build();
            assertThat(HttpClient.newHttpClient()
                            .send(page, HttpResponse.BodyHandlers.ofString())
                            .statusCode())
                    .isEqualTo(403);
        }
    }

    @Test
    void unknownPathAndMethodGetProblems() throws Exception {
        HttpResponse<String> path = send(HttpRequest.newBuilder(uri("/v2")).build());
        assertThat(path.statusCode()).isEqualTo(404);
        assertThat(path.body()).contains("urn:shareddb:not-found");
        HttpResponse<String> method =
                send(HttpRequest.newBuilder(uri("/v1/node")).DELETE().build());
        assertThat(method.statusCode()).isEqualTo(405);
        assertThat(method.body()).contains("urn:shareddb:method-not-allowed");
    }

    @Test
    void closedPortIsReportedAsUnreachable() {
        PeerException failure = awaitFailure(client.fetchReport(new PeerAddress("127.0.0.1", 1)));
        assertThat(failure.reason()).isEqualTo(PeerException.Reason.UNREACHABLE);
        assertThat(failure).hasMessage("127.0.0.1:1: connection refused");
    }

    @Test
    void snapshotIsStreamed() throws IOException {
        byte[] bytes = "row\n".repeat(100_000).getBytes(StandardCharsets.UTF_8);
        source = Optional.of((out, progress) -> {
            out.write(bytes);
            return position();
        });
        try (InputStream in = client.open(donor, SnapshotFormat.ROWS)) {
            assertThat(in.readAllBytes()).isEqualTo(bytes);
        }
    }

    @Test
    void smallSnapshotEndsAtItsDeclaredLength() throws IOException {
        source = Optional.of((out, progress) -> {
            out.write(new byte[] {1, 2, 3});
            return position();
        });
        try (InputStream in = client.open(donor, SnapshotFormat.ROWS)) {
            assertThat(in.readAllBytes()).containsExactly(1, 2, 3);
        }
    }

    @Test
    void severalThreadsCanWriteOneSnapshot() throws Exception {
        int threads = 4;
        int chunks = Depth.rounds("shareddb.snapshot.chunks", 8, 40, 40);
        byte[][] tables = new byte[threads][256 << 10];
        for (int i = 0; i < threads; i++) {
            new Random(i).nextBytes(tables[i]); // Random bytes do not compress.
        }
        source = Optional.of((out, progress) -> {
            SnapshotWriter writer = new SnapshotWriter(out);
            List<CompletableFuture<Void>> writers = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                int table = i;
                writers.add(CompletableFuture.runAsync(
                        () -> {
                            byte[] data = tables[table].clone();
                            for (int j = 0; j < chunks; j++) {
                                write(writer, new SnapshotFrame.Rows(table, 1, ByteBuffer.wrap(data)));
                            }
                        },
                        task -> new Thread(task).start()));
            }
            writers.forEach(CompletableFuture::join);
            writer.write(new SnapshotFrame.End((long) threads * chunks));
            return new MariaDbFlavor().parsePosition("0-1-1");
        });
        long rows = 0;
        try (InputStream in = client.open(donor, SnapshotFormat.ROWS)) {
            SnapshotReader reader = new SnapshotReader(in);
            SnapshotFrame frame = reader.read();
            while (frame instanceof SnapshotFrame.Rows rowsFrame) {
                assertThat(rowsFrame.values()).isEqualTo(ByteBuffer.wrap(tables[rowsFrame.table()]));
                rows += rowsFrame.count();
                frame = reader.read();
            }
            assertThat(frame).isEqualTo(new SnapshotFrame.End(rows));
        }
        assertThat(rows).isEqualTo((long) threads * chunks);
    }

    private static void write(SnapshotWriter writer, SnapshotFrame frame) {
        try {
            writer.write(frame);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void unavailableSnapshotIsReported() {
        assertThatThrownBy(() -> client.open(donor, SnapshotFormat.ROWS))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot provide a snapshot");
    }

    @Test
    void earlySnapshotFailureReportsReason() {
        source = Optional.of((out, progress) -> {
            out.write(new byte[10]);
            throw new IOException("cannot read the table m");
        });
        assertThatThrownBy(() -> client.open(donor, SnapshotFormat.ROWS))
                .hasMessageContaining("cannot read the table m");
    }

    @Test
    void abortedSnapshotFailsTheReader() {
        source = Optional.of((out, progress) -> {
            out.write(new byte[200_000]);
            out.flush();
            throw new IOException("the engine disconnected");
        });
        assertThatThrownBy(() -> {
                    try (InputStream in = client.open(donor, SnapshotFormat.ROWS)) {
                        in.readAllBytes();
                    }
                })
                .isInstanceOf(IOException.class);
    }

    @Test
    void concurrentSnapshotsAreLimited() throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        source = Optional.of((out, progress) -> {
            out.write(new byte[100_000]);
            out.flush();
            try {
                if (!release.await(10, TimeUnit.SECONDS)) {
                    throw new IOException("the test did not release the latch");
                }
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            return position();
        });
        try (InputStream first = client.open(donor, SnapshotFormat.ROWS);
                InputStream second = client.open(donor, SnapshotFormat.ROWS)) {
            assertThatThrownBy(() -> client.open(donor, SnapshotFormat.ROWS))
                    .hasMessageContaining("already in progress");
            release.countDown();
            assertThat(first.readAllBytes()).hasSize(100_000);
            assertThat(second.readAllBytes()).hasSize(100_000);
        }
    }

    @Test
    void portWithoutTlsRefusesAForeignHostName() throws Exception {
        InetSocketAddress anyFreePort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (ClusterServer plain =
                new ClusterServer(anyFreePort, Optional.empty(), "node1", Optional.empty(), service)) {
            HttpClient browser = HttpClient.newBuilder()
                    .proxy(ProxySelector.of(plain.address()))
                    .build();
            HttpRequest page = HttpRequest.newBuilder(URI.create("http://evil.example/v1/node"))
                    .build();

            assertThat(browser.send(page, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(421);
        }
    }

    private static EnginePosition position() {
        return new MariaDbFlavor().parsePosition("0-1-1");
    }

    private URI uri(String path) {
        return URI.create("https://" + address.authority() + path);
    }

    private static HttpResponse<String> send(HttpRequest request) throws Exception {
        HttpClient http = HttpClient.newBuilder()
                .sslContext(TLS.orElseThrow().context())
                .sslParameters(TLS.orElseThrow().parameters())
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }
}

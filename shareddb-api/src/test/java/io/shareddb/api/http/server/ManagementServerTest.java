package io.shareddb.api.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.cluster.ClusterChanges;
import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.api.admin.cluster.PromotionService;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.operation.Progress;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.http.endpoint.Authenticator;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.OpenApiDocument;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.EngineSummary;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.OperationService.DrainRequest;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.OperationService.TransferRequest;
import io.shareddb.cluster.peer.OperationService.TransferResult;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ManagementServerTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    @TempDir
    Path classes;

    private NodeStatus status = new NodeStatus(
                    NodeState.LEADING,
                    "",
                    5,
                    A,
                    true,
                    true,
                    12,
                    12,
                    0,
                    42,
                    new EngineSummary("MariaDB", "11.4.5-MariaDB-log", 43, 3306),
                    null,
                    null)
            .withLinks(new NodeStatus.Links(Set.of(B), Set.of(B)));
    private ManagementServer server;
    private ClusterEndpointsFixture cluster;
    private URLClassLoader uiClassLoader;

    @BeforeEach
    void start() throws Exception {
        Path folder = Files.createDirectories(classes.resolve("META-INF/resources/shareddb-ui"));
        Files.writeString(folder.resolve("index.html"), "<title>Shared DB</title>");
        uiClassLoader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, null);
        Histogram histogram = new Histogram(3);
        histogram.recordValue(100);
        histogram.recordValue(300);
        cluster = new ClusterEndpointsFixture(new Service(), new SingleNodeRequests(A));
        server = new ManagementServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                trustingLocalClients(),
                new Service(),
                () -> Map.of("quorum", histogram),
                () -> "shareddb_epoch 3\n",
                uiClassLoader,
                new SingleNodeRequests(A),
                cluster.groups());
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
        cluster.close();
        uiClassLoader.close();
    }

    /** Connects a monitor to the monitor of one peer, and counts the reports that it fetches. */
    private static final class OnePeer implements NodeRequests {
        static final NodeId ID = new NodeId("peer");

        private final ClusterMonitor peer;
        private int fetches;

        OnePeer(ClusterMonitor peer) {
            this.peer = peer;
        }

        PeerReport announcement() {
            Member member = new Member(ID, "peer", "127.0.0.1", 3308, 7072, 8009, NodeKind.FULL);
            NodeStatus status = NodeStatus.withoutEngine(NodeState.FOLLOWING, "", 1, null, 0);
            return new PeerReport(
                    "shop",
                    2,
                    member,
                    null,
                    true,
                    null,
                    null,
                    status,
                    null,
                    List.of(),
                    null,
                    null,
                    peer.reportVersion(),
                    null);
        }

        @Override
        public NodeId localId() {
            return A;
        }

        @Override
        public Optional<NodeId> leader() {
            return Optional.empty();
        }

        @Override
        public Optional<NodeId> findMember(String node) {
            return Optional.empty();
        }

        @Override
        public List<NodeId> peerIds() {
            return List.of(ID);
        }

        @Override
        public CompletionStage<ForwardedResponse> send(NodeId node, ForwardedRequest request) {
            fetches++;
            return CompletableFuture.completedFuture(
                    new ForwardedResponse(200, "application/json", Json.toBytes(peer.report("")), Map.of()));
        }
    }

    @Test
    void monitorFetchesAPeersReportOnlyAfterAChange() {
        OnePeer peer = new OnePeer(cluster.monitor);
        try (ClusterEndpointsFixture watcher = new ClusterEndpointsFixture(new Service(), peer)) {
            watcher.monitor.requestReports();
            watcher.monitor.onPeerReport(peer.announcement());
            assertThat(peer.fetches).isEqualTo(1);

            cluster.monitor.recordEvent("node", "info", null, "something happened", "");
            watcher.monitor.onPeerReport(peer.announcement());
            watcher.monitor.onPeerReport(peer.announcement());
            assertThat(peer.fetches).isEqualTo(2);
            assertThat(watcher.monitor.events(1, Optional.empty()))
                    .singleElement()
                    .matches(event -> event.text().equals("something happened"));
        }
    }

    @Test
    void unsupportedFeaturesReturn501(@TempDir Path directory) throws Exception {
        NodeRequests nodes = new SingleNodeRequests(A);
        Map<String, String> bodies = Map.of(
                "/v1/backups", "{\"node\": \"node1\"}",
                "/v1/restore", "{\"toSeq\": \"1\"}",
                "/v1/query", "{\"sql\": \"SELECT 1\"}");
        try (UnsupportedFeatures features = new UnsupportedFeatures(new Service(), nodes, cluster, directory)) {
            server.close();
            server = new ManagementServer(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    trustingLocalClients(),
                    new Service(),
                    Map::of,
                    () -> "",
                    uiClassLoader,
                    nodes,
                    features.groups());
            JsonNode paths = OpenApiDocument.of(features.groups()).path("paths");
            HttpClient http = HttpClient.newHttpClient();
            List<String> unaffected = new ArrayList<>();
            for (Endpoint endpoint : features.groups().stream()
                    .flatMap(group -> group.endpoints().stream())
                    .toList()) {
                String route = endpoint.method() + " " + endpoint.path();
                JsonNode operation =
                        paths.path(endpoint.path()).path(endpoint.method().toLowerCase(Locale.ROOT));
                if (!operation.path("responses").has("501")) {
                    unaffected.add(route);
                    continue;
                }
                String path = endpoint.path().replace("{id}", features.backupId).replaceAll("\\{\\w+}", "1");
                String body = endpoint.isMutating() ? bodies.getOrDefault(path, "{}") : "";
                HttpRequest request = HttpRequest.newBuilder(URI.create(
                                "http://127.0.0.1:" + server.address().getPort() + path))
                        .header("Content-Type", "application/json")
                        .method(endpoint.method(), HttpRequest.BodyPublishers.ofString(body))
                        .build();

                HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());

                assertThat(response.body()).as(route).contains("\"code\":\"not-supported\"");
                assertThat(response.statusCode()).as(route).isEqualTo(501);
            }
            // These routes only manage stored files and earlier results, so they need nothing from the engine.
            assertThat(unaffected)
                    .containsExactlyInAnyOrder(
                            "GET /v1/backups",
                            "PUT /v1/backups/schedule",
                            "GET /v1/backups/{id}",
                            "DELETE /v1/backups/{id}",
                            "GET /v1/backups/{id}/file",
                            "GET /v1/previews/{id}",
                            "GET /v1/branches",
                            "DELETE /v1/branches/{id}",
                            "GET /v1/check",
                            "POST /v1/check/steps");
        }
    }

    private class Service implements ManagementService {
        @Override
        public PromotionService promotions() {
            throw new UnsupportedOperationException();
        }

        @Override
        public String clusterName() {
            return "shop";
        }

        @Override
        public Optional<String> clusterId() {
            return Optional.of("c1");
        }

        @Override
        public Member member() {
            return new Member(A, "node1", "db1.example.org", 3307, 7071, 8008, NodeKind.FULL);
        }

        @Override
        public NodeStatus status() {
            return status;
        }

        @Override
        public List<PeerStatus> peers() {
            NodeStatus follower = new NodeStatus(
                            NodeState.FOLLOWING, "", 5, A, false, true, 12, 10, 1.5, 52, null, null, null)
                    .withLinks(new NodeStatus.Links(Set.of(A), Set.of()));
            return List.of(
                    new PeerStatus(peer("c", "node3", 3), false, null, Duration.ofSeconds(9), "connection refused"),
                    new PeerStatus(peer("b", "node2", 2), true, follower, Duration.ofMillis(200), ""));
        }

        @Override
        public CompletionStage<TransferResult> transfer(TransferRequest request) {
            String to = request.to();
            return to == null || to.equals(A.value())
                    ? CompletableFuture.completedFuture(new TransferResult(A))
                    : CompletableFuture.failedFuture(new OperationException("node: " + to + " (expected: node1)"));
        }

        @Override
        public Optional<Members> logMembers() {
            return Optional.of(new Members(4, List.of(A, new NodeId("b"), new NodeId("c")), List.of(A)));
        }

        @Override
        public CompletionStage<RemoveRequest> remove(RemoveRequest request) {
            return CompletableFuture.completedFuture(request);
        }

        @Override
        public CompletionStage<DrainRequest> drain(DrainRequest request) {
            return CompletableFuture.failedFuture(
                    new PeerException(PeerException.Reason.UNREACHABLE, "node2: connection refused"));
        }

        @Override
        public CompletionStage<Void> reseed(String reason) {
            return CompletableFuture.failedFuture(new OperationException(reason));
        }

        @Override
        public CompletionStage<PeerReport> report(String address) {
            return CompletableFuture.failedFuture(
                    new PeerException(PeerException.Reason.UNREACHABLE, address + ": connection refused"));
        }

        @Override
        public CompletionStage<Member> announce(String address) {
            return CompletableFuture.completedFuture(member());
        }

        private Member peer(String id, String name, int offset) {
            return new Member(
                    new NodeId(id), name, "127.0.0.1", 3306 + offset, 7070 + offset, 8007 + offset, NodeKind.FULL);
        }
    }

    private HttpResponse<String> get(String path) throws Exception {
        return send(HttpRequest.newBuilder(uri(path)).build());
    }

    private HttpResponse<String> post(String path, String type, String body) throws Exception {
        return send(HttpRequest.newBuilder(uri(path))
                .header("Content-Type", type)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build());
    }

    @Test
    void internalEndpointsAreServedOnlyWhenForwarded() throws Exception {
        String path = "/v1/nodes/node1/report";
        Caller node = new Caller("node2", Scope.READ, "127.0.0.1", null);

        assertThat(get(path).statusCode()).isEqualTo(404);
        assertThat(post(path, "application/json", "{}").statusCode()).isEqualTo(404);
        assertThat(get("/v1/openapi.json").body()).doesNotContain("/report", "/details");
        assertThat(server.handleForwarded(ForwardedRequest.get(path, Map.of(), node))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void operationIsAcceptedImmediatelyAndReportsItsOutcome() throws Exception {
        HttpResponse<String> started = post("/v1/cluster/switchover", "application/json", "{\"to\":\"node1\"}");
        assertThat(started.statusCode()).isEqualTo(202);
        JsonNode done = awaitOperation(started);
        assertThat(done.path("state").asText()).isEqualTo("done");
        assertThat(done.path("result").path("leader").asText()).isEqualTo("node1");

        HttpResponse<String> unknown = post("/v1/cluster/switchover", "application/json", "{\"to\":\"x\"}");
        assertThat(unknown.statusCode()).isEqualTo(404);
        assertThat(unknown.body())
                .contains("urn:shareddb:no-such-node", "node: x (expected: one of node1, node2, node3)");
        HttpResponse<String> refused = post("/v1/cluster/switchover", "application/json", "{\"to\":\"node3\"}");
        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("node3 cannot become the leader now");

        JsonNode failed = awaitOperation(post("/v1/nodes/node2/drain", "application/json", "{}"));
        assertThat(failed.path("state").asText()).isEqualTo("failed");
        assertThat(failed.path("problem").path("status").asInt()).isEqualTo(503);
        assertThat(failed.path("problem").path("detail").asText()).contains("connection refused");
    }

    private JsonNode awaitOperation(HttpResponse<String> started) throws Exception {
        JsonNode operation = new ObjectMapper().readTree(started.body()).path("operation");
        for (long startNanos = System.nanoTime();
                operation.path("state").asText().equals("running"); ) {
            assertThat(System.nanoTime() - startNanos).isLessThan(10_000_000_000L);
            Thread.onSpinWait();
            operation = new ObjectMapper()
                    .readTree(get("/v1/operations/" + operation.path("id").asText())
                            .body());
        }
        return operation;
    }

    @Test
    void operationRequiresValidJsonBody() throws Exception {
        HttpResponse<String> form = post("/v1/cluster/switchover", "text/plain", "{\"to\":\"node1\"}");
        assertThat(form.statusCode()).isEqualTo(400);
        assertThat(form.body()).contains("Content-Type: text/plain (expected: application/json)");
        assertThat(post("/v1/cluster/switchover", "application/json", "{\"to\":1}")
                        .statusCode())
                .isEqualTo(400);
        assertThat(post("/v1/cluster/switchover", "application/json", "{").statusCode())
                .isEqualTo(400);
    }

    @Test
    void remoteClientsCanAccessOnlyProbesAndMetrics() throws Exception {
        Optional<InetAddress> externalAddress = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .findFirst();
        assumeTrue(externalAddress.isPresent(), "this machine has only a loopback address");
        try (ManagementServer bound = new ManagementServer(
                new InetSocketAddress(externalAddress.orElseThrow(), 0),
                trustingLocalClients(),
                new Service(),
                () -> Map.of(),
                () -> "",
                uiClassLoader,
                new SingleNodeRequests(A),
                cluster.groups())) {
            String base = "http://" + externalAddress.orElseThrow().getHostAddress() + ":"
                    + bound.address().getPort();
            for (String path : List.of("/livez", "/readyz", "/primary", "/metrics")) {
                HttpRequest probe =
                        HttpRequest.newBuilder(URI.create(base + path)).build();
                assertThat(send(probe).statusCode()).as(path).isEqualTo(200);
            }
            for (String path : List.of("/v1/cluster", "/v1/timings", "/")) {
                HttpRequest request =
                        HttpRequest.newBuilder(URI.create(base + path)).build();
                assertThat(send(request).statusCode()).as(path).isEqualTo(403);
            }
            HttpRequest switchover = HttpRequest.newBuilder(URI.create(base + "/v1/cluster/switchover"))
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"to\":\"node1\"}"))
                    .build();
            HttpResponse<String> refused = send(switchover);
            assertThat(refused.statusCode()).isEqualTo(403);
            assertThat(refused.body()).contains("ALLOWED_CLIENTS");
        }
    }

    /** Uses the headers that browsers send. {@code PORT} is a placeholder for the server's port. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # programs, and the page itself
            POST | Host: 127.0.0.1:PORT                                                       | 202
            POST | Host: localhost:PORT                                                       | 202
            POST | Host: [::1]:PORT                                                           | 202
            POST | Host: LocalHost                                                            | 202
            POST | Host: db1.example.org:PORT                                                 | 202
            POST | Host: localhost:PORT; Origin: http://localhost:PORT; Sec-Fetch-Site: same-origin | 202
            # a name of another site that leads here (DNS rebinding)
            GET  | Host: evil.example:PORT                                                    | 421
            POST | Host: evil.example:PORT; Origin: http://evil.example:PORT                  | 421
            POST | Host: 127.0.0.1.evil.example:PORT                                          | 421
            POST | Host: localhost.evil.example                                               | 421
            POST | Host: 192.0.2.1:PORT                                                       | 421
            POST | Host: 0.0.0.0:PORT                                                         | 421
            POST | Host: localhost:PORT; Host: evil.example                                   | 400
            POST | Host: evil.example@localhost:PORT                                          | 400
            POST | Host:                                                                      | 400
            POST | Accept: */*                                                                | 400
            # a page of another site, also of another port of this machine
            POST | Host: localhost:PORT; Origin: http://evil.example                          | 403
            POST | Host: localhost:PORT; Origin: http://localhost:3000                        | 403
            POST | Host: localhost:PORT; Origin: null                                         | 403
            GET  | Host: localhost:PORT; Sec-Fetch-Site: cross-site; Sec-Fetch-Mode: no-cors  | 403
            GET  | Host: localhost:PORT; Sec-Fetch-Site: same-site; Sec-Fetch-Mode: cors      | 403
            GET  | Host: localhost:PORT; Sec-Fetch-Site: cross-site; Sec-Fetch-Mode: navigate; Sec-Fetch-Dest: \
            iframe | 403
            # a link on another site
            GET  | Host: localhost:PORT; Sec-Fetch-Site: cross-site; Sec-Fetch-Mode: navigate; Sec-Fetch-Dest: \
            document | 200
            """)
    void crossSiteRequestsFromLocalBrowserAreRejected(String method, String headers, int status) throws Exception {
        String response = sendRaw(method, method.equals("GET") ? "/v1/cluster" : "/v1/cluster/switchover", headers);
        assertThat(response).startsWith("HTTP/1.1 " + status + " ");
        if (status == 403 || status == 421) { // The HTTP server itself rejects malformed requests, without this text.
            assertThat(response).contains("(expected: ");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/livez", "/readyz", "/primary", "/metrics"})
    void probesAndMetricsAcceptAnyHostHeader(String path) throws Exception {
        assertThat(sendRaw("GET", path, "Host: node1.pods.example:8008")).startsWith("HTTP/1.1 200 ");
    }

    /**
     * Sends a request over a raw socket, because client libraries do not allow an arbitrary or missing {@code Host}
     * header.
     */
    private String sendRaw(String method, String path, String headers) throws Exception {
        String port = String.valueOf(server.address().getPort());
        String body = method.equals("POST") ? "{\"to\":\"node1\"}" : "";
        String request = method + " " + path + " HTTP/1.1\r\n"
                + headers.replace("PORT", port).replace("; ", "\r\n")
                + "\r\nContent-Type: application/json\r\nContent-Length: " + body.length()
                + "\r\nConnection: close\r\n\r\n" + body;
        try (Socket socket =
                new Socket(server.address().getAddress(), server.address().getPort())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + server.address().getPort() + path);
    }

    private static HttpResponse<String> send(HttpRequest request) throws Exception {
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void clusterShowsEveryNode() throws Exception {
        HttpResponse<String> response = get("/v1/cluster");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).contains("application/json");
        JsonNode cluster = new ObjectMapper().readTree(response.body());
        assertThat(cluster.path("name").asText()).isEqualTo("shop");
        assertThat(cluster.path("epoch").asLong()).isEqualTo(5);
        assertThat(cluster.path("leader").asText()).isEqualTo("node1");
        assertThat(cluster.path("health").path("sentence").asText())
                .isEqualTo("2 of 3 nodes healthy; node3 is unreachable");
        JsonNode leader = cluster.path("nodes").path(0);
        assertThat(leader.path("role").asText()).isEqualTo("leader");
        assertThat(leader.path("state").asText()).isEqualTo("LEADING");
        assertThat(leader.path("clientAddress").asText()).isEqualTo("db1.example.org:3307");
        assertThat(leader.path("ui").asText()).isEqualTo("db1.example.org:8008");
        assertThat(leader.path("committedSeq").asLong()).isEqualTo(12);
        assertThat(leader.path("operatorPid").asLong()).isEqualTo(42);
        assertThat(leader.path("engine").path("product").asText()).isEqualTo("MariaDB");
        assertThat(leader.path("engine").path("pid").asLong()).isEqualTo(43);
        assertThat(leader.path("engine").path("port").asInt()).isEqualTo(3306);
        JsonNode follower = cluster.path("nodes").path(1);
        assertThat(follower.path("role").asText()).isEqualTo("follower");
        assertThat(follower.path("appliedSeq").asText()).isEqualTo("10");
        assertThat(follower.path("lagTransactions").asLong()).isEqualTo(2);
        assertThat(follower.path("lagSeconds").asDouble()).isEqualTo(1.5);
        JsonNode unreachable = cluster.path("nodes").path(2);
        assertThat(unreachable.path("state").asText()).isEqualTo("UNREACHABLE");
        assertThat(unreachable.path("reason").asText()).isEqualTo("connection refused");
        assertThat(unreachable.path("committedSeq").isNull()).isTrue();
        assertThat(unreachable.path("ageSeconds").asDouble()).isEqualTo(9);
    }

    @Test
    void browserGetsAProbeAsAPage() throws Exception {
        HttpRequest browser = HttpRequest.newBuilder(uri("/readyz"))
                .header("Accept", "text/html,*/*;q=0.8")
                .build();
        assertThat(send(browser).statusCode()).isEqualTo(200);
        status = new NodeStatus(NodeState.RESEEDING, "<b>", 5, null, false, false, 12, 0, 0, 42, null, null, null);
        HttpResponse<String> page = send(browser);
        assertThat(page.statusCode()).isEqualTo(503);
        assertThat(page.body()).contains("<h1>The probe /readyz failed</h1>", "is RESEEDING.");
    }

    @Test
    void reseedEndsWhenTheNodeFailsOrIsDrained() throws Exception {
        ManagementService service = new Service() {
            @Override
            public CompletionStage<Void> reseed(String reason) {
                return CompletableFuture.completedFuture(null);
            }
        };
        ClusterChanges changes = new ClusterChanges(service, cluster.monitor);
        NodeView node = cluster.monitor.findNode("node1").orElseThrow();

        status = NodeStatus.withoutEngine(NodeState.FAILED, "the disk is full", 5, null, 12);
        assertThatThrownBy(() -> changes.reseed(node, "test", Progress.NONE))
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        e -> assertThat(e.problem().detail()).isEqualTo("the node is FAILED: the disk is full"));
        status = NodeStatus.withoutEngine(NodeState.DRAINING, NodeStatus.STOPPING, 5, null, 12);
        assertThatThrownBy(() -> changes.reseed(node, "test", Progress.NONE)).isInstanceOf(ProblemException.class);
        status = NodeStatus.withoutEngine(NodeState.DRAINING, "drained", 5, null, 12);
        assertThat(changes.reseed(node, "test", Progress.NONE)).containsEntry("node", "node1");
    }

    @Test
    void probesFollowTheRole() throws Exception {
        assertThat(get("/livez").statusCode()).isEqualTo(200);
        assertThat(get("/readyz").statusCode()).isEqualTo(200);
        assertThat(get("/primary").statusCode()).isEqualTo(200);
        status = new NodeStatus(
                NodeState.RESEEDING, "copy from node2", 5, null, false, false, 12, 0, 0, 42, null, null, null);
        assertThat(get("/livez").statusCode()).isEqualTo(200);
        HttpResponse<String> ready = get("/readyz");
        assertThat(ready.statusCode()).isEqualTo(503);
        assertThat(ready.body()).contains("RESEEDING").doesNotContain("copy from node2");
        assertThat(get("/primary").statusCode()).isEqualTo(503);
        status = new NodeStatus(NodeState.STOPPED, "", 0, null, false, false, 12, 0, 0, 42, null, null, null);
        assertThat(get("/livez").statusCode()).isEqualTo(503);
        HttpResponse<String> head = send(HttpRequest.newBuilder(uri("/primary"))
                .method("HEAD", HttpRequest.BodyPublishers.noBody())
                .build());
        assertThat(head.statusCode()).isEqualTo(503);
    }

    @Test
    void timingsAreInMicroseconds() throws Exception {
        JsonNode quorum = new ObjectMapper().readTree(get("/v1/timings").body()).path("quorum");
        assertThat(quorum.path("count").asLong()).isEqualTo(2);
        assertThat(quorum.path("p50").asLong()).isEqualTo(100);
        assertThat(quorum.path("max").asLong()).isEqualTo(300);
    }

    @Test
    void metricsAreText() throws Exception {
        HttpResponse<String> response = get("/metrics");
        assertThat(response.headers().firstValue("Content-Type").orElse("")).startsWith("text/plain; version=0.0.4");
        assertThat(response.body()).isEqualTo("shareddb_epoch 3\n");
    }

    @Test
    void webUiIsServedFromTheClassPath() throws Exception {
        HttpResponse<String> page = get("/");
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.body()).contains("Shared DB");
    }

    @Test
    void unknownPathOrMethodReturnsProblem() throws Exception {
        HttpResponse<String> response = get("/v1/nothing");
        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.headers().firstValue("Content-Type")).contains("application/problem+json");
        JsonNode problem = new ObjectMapper().readTree(response.body());
        assertThat(problem.path("type").asText()).isEqualTo("urn:shareddb:not-found");
        assertThat(problem.path("status").asInt()).isEqualTo(404);
        for (String path : List.of("/v1/cluster", "/", "/livez")) {
            HttpResponse<String> method =
                    send(HttpRequest.newBuilder(uri(path)).DELETE().build());
            assertThat(method.statusCode()).as(path).isEqualTo(405);
            assertThat(method.headers().firstValue("Content-Type")).contains("application/problem+json");
        }
    }

    /** Returns a policy that grants full access to all local clients. */
    private static ManagementAccess trustingLocalClients() {
        Authenticator local = exchange ->
                new Caller("local", Scope.ADMIN, exchange.getSourceAddress().getHostString(), null);
        return new ManagementAccess(
                local, address -> false, Optional.empty(), Optional.empty(), Optional.empty(), true);
    }
}

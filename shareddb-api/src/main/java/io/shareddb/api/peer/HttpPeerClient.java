package io.shareddb.api.peer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.peer.ClusterService.AccountQuery;
import io.shareddb.api.peer.ClusterService.AccountResponse;
import io.shareddb.api.peer.ClusterService.PasswordRequest;
import io.shareddb.api.peer.ClusterService.PasswordResult;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.peer.OperationClient;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.OperationService.DrainRequest;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.OperationService.TransferRequest;
import io.shareddb.cluster.peer.OperationService.TransferResult;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.cluster.peer.PeerException.Reason;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.recovery.ReplicaPromotion.Candidate;
import io.shareddb.cluster.repair.SnapshotInstaller.SnapshotFetcher;
import io.shareddb.engine.history.outcome.WriteFence;
import io.shareddb.engine.snapshot.SnapshotFormat;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.BlockingCalls;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.Failures;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.transport.EngineTunnel;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The client for the {@link ClusterServer} of other nodes. Thread-safe. */
public final class HttpPeerClient implements PeerClient, OperationClient, SnapshotFetcher, AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration ROW_COPY_TIMEOUT = Duration.ofMinutes(10); // A donor is silent during its checks.
    private static final Duration FILE_COPY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(35);

    /** A watched peer is unreachable after this time without a line. */
    private static final Duration SILENCE_TIMEOUT = Duration.ofMillis(3_500);

    private final NodeId self;
    private final Optional<NodeTls> tls;
    private final Duration silenceTimeout;
    private final ExecutorService executor;
    private final Set<PeerConnection> watches = ConcurrentHashMap.newKeySet();
    private HttpClient client; // Guarded by this.
    private int clientRenewals; // Guarded by this.

    /**
     * Creates a client without connecting to any node.
     *
     * @param self the id of this node, used in thread names
     * @param tls authenticates nodes, as in {@link ClusterServer}
     */
    public HttpPeerClient(NodeId self, Optional<NodeTls> tls) {
        this(self, tls, SILENCE_TIMEOUT);
    }

    HttpPeerClient(NodeId self, Optional<NodeTls> tls, Duration silenceTimeout) {
        this.self = self;
        this.tls = tls;
        this.silenceTimeout = silenceTimeout;
        this.executor = Executors.newFixedThreadPool(2, DaemonThreads.factory(self + "-peer-client"));
        this.clientRenewals = renewals();
        this.client = newClient();
    }

    private int renewals() {
        return tls.map(NodeTls::renewals).orElse(0);
    }

    /** Abandons the pooled connections after a renewal, so that the status shows a peer that no longer matches. */
    private synchronized HttpClient client() {
        int renewals = renewals();
        if (renewals != clientRenewals) {
            clientRenewals = renewals;
            client = newClient();
        }
        return client;
    }

    private HttpClient newClient() {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .executor(executor);
        tls.ifPresent(nodeTls -> builder.sslContext(nodeTls.context()).sslParameters(nodeTls.parameters()));
        return builder.build();
    }

    @Override
    public CompletionStage<PeerReport> fetchReport(PeerAddress address) {
        return send(address, "GET", "/v1/node", new byte[0], RESPONSE_TIMEOUT, PeerReport.class);
    }

    /** Each watch has its own thread. A renewal of this node's certificates ends it, like a pooled connection. */
    @Override
    public CompletionStage<Void> watchReports(PeerAddress address, Predicate<PeerReport> listener) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> answered = new CompletableFuture<>();
        PeerConnection connection = new PeerConnection(new Socket());
        watches.add(connection);
        int renewals = renewals();
        // The socket's timeouts do not cover the lookup of the host name.
        var _ = answered.orTimeout(silenceTimeout.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        ended.completeExceptionally(timedOut(address));
                    }
                });
        DaemonThreads.start(self + "-peer-watch", () -> {
            try {
                readReports(address, connection, report -> {
                    answered.complete(null);
                    return !ended.isDone() && listener.test(report) && renewals() == renewals;
                });
                ended.complete(null);
            } catch (RuntimeException | Error e) {
                ended.completeExceptionally(e);
            }
        });
        if (executor.isShutdown()) {
            connection.close();
        }
        return ended.whenComplete((result, failure) -> {
            watches.remove(connection);
            connection.close();
        });
    }

    /** Passes a report to {@code listener} for each line, until it returns false or the connection ends. */
    private void readReports(PeerAddress address, PeerConnection connection, Predicate<PeerReport> listener) {
        PeerReport report = null;
        try {
            int status =
                    connection.request(address, tls, "GET /v1/node?watch HTTP/1.0", CONNECT_TIMEOUT, silenceTimeout);
            if (status != 200) {
                throw toException(address, status, connection.readLine().getBytes(StandardCharsets.UTF_8));
            }
            for (String line = connection.readLine(); !line.isEmpty(); line = connection.readLine()) {
                if (!line.endsWith("\n")) {
                    break; // The connection broke.
                }
                if (!line.isBlank()) {
                    report = parse(address, line.getBytes(StandardCharsets.UTF_8), PeerReport.class);
                }
                if (report != null && !listener.test(report)) {
                    return;
                }
            }
            if (report == null) {
                throw new EOFException();
            }
        } catch (SocketTimeoutException e) {
            throw timedOut(address);
        } catch (IOException e) {
            if (report == null) { // Otherwise, the next request shows whether the node is still there.
                throw unreachable(address, e);
            }
        }
    }

    private PeerException timedOut(PeerAddress address) {
        return unreachable(address, new HttpTimeoutException("request timed out"));
    }

    @Override
    public CompletionStage<Membership> propose(PeerAddress address, Membership plan) {
        return send(address, "POST", "/v1/formation", Json.toBytes(plan), RESPONSE_TIMEOUT, Membership.class);
    }

    @Override
    public CompletionStage<TransferResult> transfer(PeerAddress leader, TransferRequest request) {
        return send(leader, "POST", "/v1/transfer", Json.toBytes(request), TRANSFER_TIMEOUT, TransferResult.class);
    }

    @Override
    public CompletionStage<DrainRequest> drain(PeerAddress address, DrainRequest request) {
        return send(address, "POST", "/v1/drain", Json.toBytes(request), RESPONSE_TIMEOUT, DrainRequest.class);
    }

    @Override
    public CompletionStage<RemoveRequest> remove(PeerAddress leader, RemoveRequest request) {
        return send(leader, "POST", "/v1/remove", Json.toBytes(request), OPERATION_TIMEOUT, RemoveRequest.class);
    }

    @Override
    public CompletionStage<JoinResult> join(PeerAddress address, JoinRequest request) {
        return send(address, "POST", "/v1/join", Json.toBytes(request), OPERATION_TIMEOUT, JoinResult.class);
    }

    @Override
    public CompletionStage<Member> announce(PeerAddress address, Member self) {
        return send(address, "POST", "/v1/announce", Json.toBytes(self), RESPONSE_TIMEOUT, Member.class);
    }

    /** Calls {@link ClusterService#accounts} on the node at {@code address}. */
    public CompletionStage<AccountResponse> fetchAccounts(PeerAddress address, AccountQuery query) {
        return send(address, "POST", "/v1/accounts", Json.toBytes(query), RESPONSE_TIMEOUT, AccountResponse.class);
    }

    /** Calls {@link ClusterService#changePassword} on the leader. */
    public CompletionStage<PasswordResult> setPassword(PeerAddress leader, PasswordRequest request) {
        return send(leader, "POST", "/v1/password", Json.toBytes(request), OPERATION_TIMEOUT, PasswordResult.class);
    }

    /** Calls {@link ClusterService#confirmApplied} on a follower. */
    public CompletionStage<Boolean> confirmApplied(PeerAddress follower, String position) {
        return send(follower, "POST", "/v1/applied", Json.toBytes(position), RESPONSE_TIMEOUT, Boolean.class);
    }

    /** Calls {@link ClusterService#captureMarker} on the leader. */
    public CompletionStage<Long> captureMarker(PeerAddress leader) {
        return send(leader, "POST", "/v1/marker", new byte[0], OPERATION_TIMEOUT, Long.class);
    }

    /** Calls {@link ClusterService#writeFence} on the leader. */
    public CompletionStage<WriteFence> writeFence(PeerAddress leader) {
        return send(leader, "POST", "/v1/fence", new byte[0], RESPONSE_TIMEOUT, WriteFence.class);
    }

    /** Calls {@link ClusterService#candidate} on a replica. */
    public CompletionStage<Candidate> candidate(PeerAddress replica) {
        return send(replica, "POST", "/v1/candidate", Json.toBytes(""), OPERATION_TIMEOUT, Candidate.class);
    }

    /** Calls {@link ClusterService#promote} on a replica. */
    public CompletionStage<RecoveryPlan> promote(PeerAddress replica, RecoveryPlan plan) {
        return send(replica, "POST", "/v1/promote", Json.toBytes(plan), OPERATION_TIMEOUT, RecoveryPlan.class);
    }

    /** Forwards a management API request to the node at {@code address}. */
    public CompletionStage<ForwardedResponse> forward(PeerAddress address, ForwardedRequest request) {
        Duration timeout = request.method().equals("GET") ? RESPONSE_TIMEOUT : OPERATION_TIMEOUT;
        return send(address, "POST", "/v1/management", Json.toBytes(request), timeout, ForwardedResponse.class);
    }

    private <T> CompletionStage<T> send(
            PeerAddress address, String method, String path, byte[] body, Duration timeout, Class<T> responseType) {
        HttpRequest request;
        try {
            request = newRequest(address, method, path, body).timeout(timeout).build();
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(
                    new PeerException(Reason.FAILED, address + " is not a valid address", e));
        }
        return BlockingCalls.start(
                        self + "-peer-request", () -> client().send(request, HttpResponse.BodyHandlers.ofByteArray()))
                // The request's own timeout applies only until the response headers arrive.
                .orTimeout(timeout.multipliedBy(2).toMillis(), TimeUnit.MILLISECONDS)
                .handle((response, failure) -> {
                    if (failure != null) {
                        throw unreachable(address, failure);
                    }
                    return parseResponse(address, response, responseType);
                });
    }

    private static <T> T parseResponse(PeerAddress address, HttpResponse<byte[]> response, Class<T> type) {
        if (response.statusCode() != 200) {
            throw toException(address, response.statusCode(), response.body());
        }
        return parse(address, response.body(), type);
    }

    private static <T> T parse(PeerAddress address, byte[] body, Class<T> type) {
        try {
            return ClusterJson.mapper().readValue(body, type);
        } catch (IOException e) {
            throw new PeerException(
                    Reason.FAILED, address + " sent a response that this version cannot parse: " + e.getMessage(), e);
        }
    }

    private static RuntimeException toException(PeerAddress address, int status, byte[] body) {
        String detail;
        try {
            JsonNode problem = ClusterJson.mapper().readTree(body);
            detail = problem.path("detail").asText("no reason given");
        } catch (JsonProcessingException e) {
            detail = "no reason given";
        } catch (IOException e) {
            detail = "unreadable response";
        }
        if (status == 409) {
            return new OperationException(detail);
        }
        return new PeerException(Reason.FAILED, address + " returned status " + status + ": " + detail);
    }

    private PeerException unreachable(PeerAddress address, Throwable failure) {
        Optional<String> tlsError = tls.flatMap(nodeTls -> nodeTls.explain(failure));
        if (tlsError.isPresent()) {
            return new PeerException(Reason.REFUSED, address + ": " + tlsError.get(), failure);
        }
        Throwable cause = Failures.unwrap(failure);
        String reason = FailureText.ofRequest(address.host(), cause);
        return new PeerException(Reason.UNREACHABLE, address + ": " + reason, cause);
    }

    @Override
    public InputStream open(Member donor, SnapshotFormat format) throws IOException {
        Duration timeout = format == SnapshotFormat.FILES ? FILE_COPY_TIMEOUT : ROW_COPY_TIMEOUT;
        String path = format == SnapshotFormat.FILES ? "/v1/snapshot?form=files" : "/v1/snapshot";
        PeerAddress address = donor.clusterAddress();
        // Unlike a plain socket, a channel ends a read when its thread is interrupted.
        PeerConnection connection = new PeerConnection(SocketChannel.open().socket());
        RuntimeException failure;
        try {
            int status = connection.request(address, tls, "GET " + path + " HTTP/1.1", CONNECT_TIMEOUT, timeout);
            if (status == 200) {
                return connection.body();
            }
            failure = toException(address, status, connection.body().readNBytes(10_000));
        } catch (IOException e) {
            failure = unreachable(address, e);
        }
        connection.close();
        throw new IOException(failure.getMessage(), failure);
    }

    @Override
    public Closeable tunnel(Member donor, Path socket) throws IOException {
        return EngineTunnel.listen(
                socket,
                new InetSocketAddress(donor.host(), donor.clusterPort()),
                tls.orElseThrow(() -> new IOException("a connection to another node's engine needs CLUSTER_TLS")));
    }

    private HttpRequest.Builder newRequest(PeerAddress address, String method, String path, byte[] body) {
        String scheme = tls.isPresent() ? "https://" : "http://";
        return HttpRequest.newBuilder(URI.create(scheme + address.authority() + path))
                .method(
                        method,
                        body.length == 0
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(body))
                .header("Content-Type", "application/json");
    }

    /** Closes the client. Requests in flight fail. */
    @Override
    public void close() {
        executor.shutdownNow(); // The executor stops first, so that a watch that starts now closes itself.
        watches.forEach(PeerConnection::close);
    }
}

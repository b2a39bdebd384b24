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
import io.shareddb.api.peer.PeerTransport.Response;
import io.shareddb.api.peer.PeerTransport.Use;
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
import io.shareddb.log.transport.Dialer;
import io.shareddb.log.transport.EngineTunnel;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpVersion;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;

/** The client for the {@link ClusterServer} of other nodes. Thread-safe. */
public final class HttpPeerClient implements PeerClient, OperationClient, SnapshotFetcher, AutoCloseable {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration ROW_COPY_TIMEOUT = Duration.ofMinutes(10); // A donor is silent during its checks.
    private static final Duration FILE_COPY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(35);

    /** A watched peer is unreachable after this time without a line. */
    private static final Duration SILENCE_TIMEOUT = Duration.ofMillis(3_500);

    /** A report lists the members, which take a few hundred bytes each. */
    private static final int MAX_LINE_BYTES = 1 << 20;

    private static final int MAX_PROBLEM_BYTES = 10_000;

    private final NodeId self;
    private final Optional<NodeTls> tls;
    private final Duration silenceTimeout;
    private final Dialer dialer;
    private final PeerTransport transport;
    private final AdaptiveTimeouts polls = new AdaptiveTimeouts(RESPONSE_TIMEOUT);

    /**
     * Creates a client without connecting to any node.
     *
     * @param self the id of this node, used in thread names
     * @param tls authenticates nodes, as in {@link ClusterServer}
     */
    public HttpPeerClient(NodeId self, Optional<NodeTls> tls) {
        this(self, tls, new Dialer(), SILENCE_TIMEOUT);
    }

    HttpPeerClient(NodeId self, Optional<NodeTls> tls, Dialer dialer, Duration silenceTimeout) {
        this.self = self;
        this.tls = tls;
        this.silenceTimeout = silenceTimeout;
        this.dialer = dialer;
        this.transport = new PeerTransport(self, dialer, tls);
    }

    /** Returns the dialer, which the node's other connections to its peers must share. */
    public Dialer dialer() {
        return dialer;
    }

    @Override
    public CompletionStage<PeerReport> fetchReport(PeerAddress address) {
        return send(address, "GET", "/v1/node", new byte[0], RESPONSE_TIMEOUT, PeerReport.class);
    }

    @Override
    public CompletionStage<PeerReport> pollReport(PeerAddress address) {
        ClassicHttpRequest request = new BasicClassicHttpRequest("GET", "/v1/node");
        long startNanos = System.nanoTime();
        return send(address, request, Use.POLL, polls.of(address), PeerReport.class)
                .whenComplete((_, _) -> polls.record(address, Duration.ofNanos(System.nanoTime() - startNanos)));
    }

    /** Each watch has its own thread. A renewal of this node's certificates ends it, like a pooled connection. */
    @Override
    public CompletionStage<Void> watchReports(PeerAddress address, Predicate<PeerReport> listener) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        int renewals = transport.renewals();
        DaemonThreads.start(self + "-peer-watch", () -> {
            try {
                readReports(address, report -> listener.test(report) && transport.renewals() == renewals);
                ended.complete(null);
            } catch (RuntimeException | Error e) {
                ended.completeExceptionally(e);
            }
        });
        return ended;
    }

    /** Passes a report to {@code listener} for each line, until it returns false or the connection ends. */
    private void readReports(PeerAddress address, Predicate<PeerReport> listener) {
        ClassicHttpRequest request = new BasicClassicHttpRequest("GET", "/v1/node?watch");
        request.setVersion(HttpVersion.HTTP_1_0); // The lines need no chunks around them.
        PeerReport report = null;
        try (Response response = transport.send(address, request, Use.STREAM, silenceTimeout)) {
            if (response.status() != 200) {
                throw toException(address, response.status(), response.readNBytes(MAX_PROBLEM_BYTES));
            }
            InputStream lines = new BufferedInputStream(response);
            while (true) {
                byte[] line = readLine(lines);
                if (line.length > 0) {
                    report = parse(address, line, PeerReport.class);
                }
                if (report != null && !listener.test(report)) {
                    return;
                }
            }
        } catch (IOException e) {
            // After a report, the next request shows whether a node that ended the connection is still there.
            if (report == null || e instanceof SocketTimeoutException) {
                throw unreachable(address, e);
            }
        }
    }

    /** Returns the next line without its line feed. Unlike {@code BufferedReader}, rejects cut and endless lines. */
    private static byte[] readLine(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int octet = in.read(); octet != '\n'; octet = in.read()) {
            if (octet < 0) {
                throw new EOFException();
            }
            if (line.size() == MAX_LINE_BYTES) {
                throw new ProtocolException("the response has a line of more than " + MAX_LINE_BYTES + " bytes");
            }
            line.write(octet);
        }
        return line.toByteArray();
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
        ClassicHttpRequest request = new BasicClassicHttpRequest(method, path);
        if (body.length > 0) {
            request.setEntity(new ByteArrayEntity(body, ContentType.APPLICATION_JSON));
        }
        return send(address, request, Use.CALL, timeout, responseType);
    }

    private <T> CompletionStage<T> send(
            PeerAddress address, ClassicHttpRequest request, Use use, Duration timeout, Class<T> responseType) {
        Duration handshake = use == Use.POLL ? AdaptiveTimeouts.MAX_TIMEOUT : Duration.ZERO;
        return BlockingCalls.start(self + "-peer-request", () -> call(address, request, use, timeout))
                // The request's own timeout applies only until the response headers arrive.
                .orTimeout(timeout.multipliedBy(2).plus(handshake).toMillis(), TimeUnit.MILLISECONDS)
                .handle((reply, failure) -> {
                    if (failure != null) {
                        throw unreachable(address, failure);
                    }
                    if (reply.status() != 200) {
                        throw toException(address, reply.status(), reply.body());
                    }
                    return parse(address, reply.body(), responseType);
                });
    }

    @SuppressWarnings("ArrayRecordComponent") // The array is never compared or modified.
    private record Reply(int status, byte[] body) {}

    private Reply call(PeerAddress address, ClassicHttpRequest request, Use use, Duration timeout) throws IOException {
        try (Response response = transport.send(address, request, use, timeout)) {
            return new Reply(response.status(), response.readAllBytes());
        }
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
        String reason = switch (cause) {
            case SocketTimeoutException _ -> "timed out";
            case ConnectException _ -> "connection refused";
            case NoHttpResponseException _ -> "the connection was closed";
            default -> FailureText.of(cause);
        };
        return new PeerException(Reason.UNREACHABLE, address + ": " + reason, cause);
    }

    @Override
    public InputStream open(Member donor, SnapshotFormat format) throws IOException {
        Duration timeout = format == SnapshotFormat.FILES ? FILE_COPY_TIMEOUT : ROW_COPY_TIMEOUT;
        String path = format == SnapshotFormat.FILES ? "/v1/snapshot?form=files" : "/v1/snapshot";
        PeerAddress address = donor.clusterAddress();
        RuntimeException failure;
        try {
            Response response = transport.send(address, new BasicClassicHttpRequest("GET", path), Use.STREAM, timeout);
            if (response.status() == 200) {
                return response;
            }
            try (response) {
                failure = toException(address, response.status(), response.readNBytes(MAX_PROBLEM_BYTES));
            }
        } catch (IOException e) {
            failure = unreachable(address, e);
        }
        throw new IOException(failure.getMessage(), failure);
    }

    @Override
    public Closeable tunnel(Member donor, Path socket) throws IOException {
        return EngineTunnel.listen(
                socket,
                dialer,
                InetSocketAddress.createUnresolved(donor.host(), donor.clusterPort()),
                tls.orElseThrow(() -> new IOException("a connection to another node's engine needs CLUSTER_TLS")));
    }

    /** Closes the client. Requests in flight fail. */
    @Override
    public void close() {
        transport.close();
    }
}

package io.shareddb.api.peer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.AccountAnswer;
import io.shareddb.cluster.peer.AccountClient;
import io.shareddb.cluster.peer.AccountQuery;
import io.shareddb.cluster.peer.DrainRequest;
import io.shareddb.cluster.peer.Failures;
import io.shareddb.cluster.peer.JoinRequest;
import io.shareddb.cluster.peer.JoinResult;
import io.shareddb.cluster.peer.OperationClient;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PasswordRequest;
import io.shareddb.cluster.peer.PasswordResult;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.cluster.peer.PeerException.Reason;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.peer.RemoveRequest;
import io.shareddb.cluster.peer.TransferRequest;
import io.shareddb.cluster.peer.TransferResult;
import io.shareddb.cluster.repair.SnapshotFetcher;
import io.shareddb.engine.snapshot.CopyForm;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.tls.NodeTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The client for the {@link ClusterServer} of other nodes. Thread-safe. */
public final class HttpPeerClient
        implements PeerClient, OperationClient, AccountClient, SnapshotFetcher, AutoCloseable {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);
    private static final Duration OPERATION_LIMIT = Duration.ofSeconds(20);
    private static final Duration SNAPSHOT_BEGIN_LIMIT = Duration.ofSeconds(60);
    private static final Duration STALL_LIMIT = Duration.ofSeconds(60);

    private final Optional<NodeTls> tls;
    private final ExecutorService executor;
    private final ScheduledExecutorService timer;
    private final HttpClient client;

    /**
     * Creates a client without connecting to any node.
     *
     * @param own the id of this node, used in thread names
     * @param tls authenticates nodes, as in {@link ClusterServer}
     */
    public HttpPeerClient(NodeId own, Optional<NodeTls> tls) {
        this.tls = tls;
        this.executor = Executors.newFixedThreadPool(2, task -> daemon(task, own + "-peer-client"));
        this.timer = Executors.newSingleThreadScheduledExecutor(task -> daemon(task, own + "-peer-timer"));
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_LIMIT)
                .executor(executor);
        tls.ifPresent(proof -> builder.sslContext(proof.context()).sslParameters(proof.parameters()));
        this.client = builder.build();
    }

    private static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public CompletionStage<PeerReport> report(PeerAddress address) {
        return ask(address, "GET", "/v1/node", new byte[0], ANSWER_LIMIT, PeerReport.class);
    }

    @Override
    public CompletionStage<Membership> propose(PeerAddress address, Membership plan) {
        return ask(address, "POST", "/v1/formation", JsonBytes.of(plan), ANSWER_LIMIT, Membership.class);
    }

    @Override
    public CompletionStage<TransferResult> transfer(PeerAddress leader, TransferRequest request) {
        return ask(leader, "POST", "/v1/transfer", JsonBytes.of(request), OPERATION_LIMIT, TransferResult.class);
    }

    @Override
    public CompletionStage<DrainRequest> drain(PeerAddress address, DrainRequest request) {
        return ask(address, "POST", "/v1/drain", JsonBytes.of(request), ANSWER_LIMIT, DrainRequest.class);
    }

    @Override
    public CompletionStage<RemoveRequest> remove(PeerAddress leader, RemoveRequest request) {
        return ask(leader, "POST", "/v1/remove", JsonBytes.of(request), OPERATION_LIMIT, RemoveRequest.class);
    }

    @Override
    public CompletionStage<JoinResult> join(PeerAddress address, JoinRequest request) {
        return ask(address, "POST", "/v1/join", JsonBytes.of(request), OPERATION_LIMIT, JoinResult.class);
    }

    @Override
    public CompletionStage<Member> announce(PeerAddress address, Member own) {
        return ask(address, "POST", "/v1/announce", JsonBytes.of(own), ANSWER_LIMIT, Member.class);
    }

    @Override
    public CompletionStage<AccountAnswer> accounts(PeerAddress address, AccountQuery query) {
        return ask(address, "POST", "/v1/accounts", JsonBytes.of(query), ANSWER_LIMIT, AccountAnswer.class);
    }

    @Override
    public CompletionStage<PasswordResult> password(PeerAddress leader, PasswordRequest request) {
        return ask(leader, "POST", "/v1/password", JsonBytes.of(request), OPERATION_LIMIT, PasswordResult.class);
    }

    /** Forwards a management API request to the node at {@code address}. */
    public CompletionStage<ForwardedResponse> manage(PeerAddress address, ForwardedRequest request) {
        Duration limit = request.method().equals("GET") ? ANSWER_LIMIT : OPERATION_LIMIT;
        return ask(address, "POST", "/v1/management", JsonBytes.of(request), limit, ForwardedResponse.class);
    }

    private <T> CompletionStage<T> ask(
            PeerAddress address, String method, String path, byte[] body, Duration limit, Class<T> answerType) {
        HttpRequest request;
        try {
            request = request(address, method, path, body).timeout(limit).build();
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(
                    new PeerException(Reason.FAILED, address + " is not a valid address", e));
        }
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray())
                // The request's own timeout applies only until the response headers arrive.
                .orTimeout(limit.multipliedBy(2).toMillis(), TimeUnit.MILLISECONDS)
                .handle((response, failure) -> {
                    if (failure != null) {
                        throw unreachable(address, failure);
                    }
                    return read(address, response, answerType);
                });
    }

    private static <T> T read(PeerAddress address, HttpResponse<byte[]> response, Class<T> type) {
        if (response.statusCode() != 200) {
            throw refusal(address, response.statusCode(), response.body());
        }
        try {
            return ClusterJson.mapper().readValue(response.body(), type);
        } catch (IOException e) {
            throw new PeerException(
                    Reason.FAILED, address + " sent a response that this version cannot parse: " + e.getMessage(), e);
        }
    }

    private static RuntimeException refusal(PeerAddress address, int status, byte[] body) {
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
        Optional<String> refusal = tls.flatMap(proof -> proof.explain(failure));
        if (refusal.isPresent()) {
            return new PeerException(Reason.REFUSED, address + ": " + refusal.get(), failure);
        }
        Throwable cause = Failures.cause(failure);
        String why = FailureText.ofRequest(address.host(), cause);
        return new PeerException(Reason.UNREACHABLE, address + ": " + why, cause);
    }

    @Override
    public InputStream open(Member donor, CopyForm form) throws IOException {
        String path = form == CopyForm.FILES ? "/v1/snapshot?form=files" : "/v1/snapshot";
        HttpRequest request = request(donor.api(), "GET", path, new byte[0])
                .timeout(SNAPSHOT_BEGIN_LIMIT)
                .build();
        HttpResponse<InputStream> response;
        try {
            response = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } catch (IOException e) {
            throw new IOException(unreachable(donor.api(), e).getMessage(), e);
        }
        InputStream body = response.body();
        try {
            if (response.statusCode() != 200) {
                throw refusal(donor.api(), response.statusCode(), body.readNBytes(10_000));
            }
        } catch (PeerException | OperationException e) {
            body.close();
            throw new IOException(e.getMessage(), e);
        }
        return new StallGuard(body, STALL_LIMIT, timer);
    }

    private HttpRequest.Builder request(PeerAddress address, String method, String path, byte[] body) {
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
        executor.shutdownNow();
        timer.shutdownNow();
    }
}

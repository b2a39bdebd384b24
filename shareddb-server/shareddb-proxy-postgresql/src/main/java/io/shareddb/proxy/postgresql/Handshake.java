package io.shareddb.proxy.postgresql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;
import io.shareddb.engine.postgresql.wire.Message;
import io.shareddb.engine.postgresql.wire.MessageWriter;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.endpoint.Admission;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.endpoint.ProxyProtocol;
import io.shareddb.proxy.endpoint.Pump;
import io.shareddb.proxy.postgresql.auth.Challenge;
import io.shareddb.proxy.postgresql.auth.Login;
import io.shareddb.proxy.postgresql.auth.Md5Challenge;
import io.shareddb.proxy.postgresql.auth.ScramChallenge;
import io.shareddb.proxy.postgresql.link.FatalException;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.node.ReadProgress;
import io.shareddb.proxy.postgresql.node.Role;
import io.shareddb.proxy.postgresql.session.Principal;
import io.shareddb.proxy.postgresql.sql.Refusals;
import io.shareddb.proxy.stats.ProxyCounter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Takes a new connection through TLS, the admission rules and authentication. Event loop only. */
final class Handshake {
    private static final int MAX_ANSWER_BYTES = 2_000;
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private final ProxyNode node;
    private final Admission admission;
    private final Link client;
    private final Origin port;
    private final Pump pump;
    private final Listener listener;
    private final Set<StartupPacket.EncryptionRequest> requested =
            EnumSet.noneOf(StartupPacket.EncryptionRequest.class);
    private final long startNanos = System.nanoTime();
    private final InetSocketAddress server;
    private InetSocketAddress address;
    private long minSeq;
    private @Nullable BooleanSupplier step = this::readStartup; // Returns false if it needs more input.

    /** Receives the result of a handshake, at most once. */
    interface Listener {
        void onCancelRequest(StartupPacket.CancelRequest key);

        void onControlConnection();

        void onLogin(Principal principal);
    }

    Handshake(ProxyNode node, Admission admission, Link client, Origin port, Pump pump, Listener listener) {
        this.node = node;
        this.admission = admission;
        this.client = client;
        this.port = port;
        this.pump = pump;
        this.listener = listener;
        this.server = ProxyProtocol.serverAddress(client.channel(), node.config());
        this.address = ProxyProtocol.clientAddress(client.channel());
    }

    /**
     * Does all work that is possible without waiting.
     *
     * @throws FatalException if the login is refused
     */
    void advance() {
        boolean progress = true;
        while (progress && step != null && !pump.isWaiting()) {
            progress = step.getAsBoolean();
        }
    }

    private void then(Runnable action) {
        step = () -> {
            step = null;
            action.run();
            return true;
        };
    }

    private <T> void await(CompletionStage<T> stage, Duration timeout, Consumer<Optional<T>> action) {
        pump.await(stage, timeout, result -> then(() -> action.accept(result)));
    }

    private void after(Duration delay, Runnable action) {
        if (!delay.isZero()) {
            pump.pause(delay);
        }
        then(action);
    }

    private boolean readStartup() {
        StartupPacket packet = StartupPacket.poll(client.input());
        if (packet instanceof StartupPacket.EncryptionRequest request) {
            negotiate(request);
        } else if (packet instanceof StartupPacket.CancelRequest key) {
            then(() -> listener.onCancelRequest(key));
        } else if (packet instanceof StartupPacket.StartupMessage startup) {
            then(() -> onStartup(startup));
        }
        return packet != null;
    }

    private void negotiate(StartupPacket.EncryptionRequest request) {
        if (!requested.add(request)) {
            throw new MalformedMessageException("repeated request for encryption");
        }
        SslContext tls = node.config().tls().context();
        if (request == StartupPacket.EncryptionRequest.TLS && tls != null) {
            client.output().writeByte(StartupPacket.EncryptionRequest.ACCEPTED);
            client.startTls(tls);
        } else {
            client.output().writeByte(StartupPacket.EncryptionRequest.DECLINED);
        }
    }

    private void onStartup(StartupPacket.StartupMessage startup) {
        negotiateVersion(startup);
        Login login = Login.of(startup.parameters());
        if (port == Origin.PEER) {
            onPeer(login); // The tunnel has authenticated the node.
        } else if (node.api().isApiLogin(login.attributes())) {
            onApiLogin(login);
        } else {
            checkClient();
            authenticate(login, Principal.Origin.CLIENT);
        }
    }

    private void onPeer(Login login) {
        Optional<Login> forwarded = login.forwarded();
        if (forwarded.isEmpty()) {
            listener.onControlConnection();
        } else if (login.isLookup()) {
            CompletionStage<Role> role = node.host()
                    .history()
                    .leaderReadIndex()
                    .thenCompose(seq -> node.roles().findLocal(forwarded.get()));
            await(role, LOOKUP_TIMEOUT, found -> {
                found.orElseThrow(() -> new FatalException(ProxyErrors.NOT_LEADER))
                        .toParameters()
                        .forEach((name, value) ->
                                BackendMessages.parameterStatus(client.output(), name, value, ISO_8859_1));
                TransactionStatus.IDLE.write(client.output());
                client.close();
            });
        } else {
            accept(forwarded.get(), Principal.Origin.PEER, "");
        }
    }

    private void negotiateVersion(StartupPacket.StartupMessage startup) {
        List<String> extensions = startup.parameters().keySet().stream()
                .filter(name -> name.startsWith(Login.EXTENSION_PREFIX))
                .toList();
        if (startup.minorVersion() > 0 || !extensions.isEmpty()) {
            MessageWriter offer = MessageWriter.begin(client.output(), BackendMessages.NEGOTIATE_PROTOCOL_VERSION);
            offer.int16(3).int16(0).int32(extensions.size());
            extensions.forEach(offer::string);
            offer.end();
        }
    }

    /** Handles a login of the management API, which has already admitted its caller. */
    private void onApiLogin(Login login) {
        address = new InetSocketAddress(
                node.api().clientAddress(login.attributes(), address.getAddress()), address.getPort());
        Principal.Origin origin =
                node.api().isReadOnly(login.attributes()) ? Principal.Origin.READ_ONLY_API : Principal.Origin.API;
        if (login.attributes().containsKey(Login.TRUSTED)) {
            minSeq = node.host().history().committedSeq();
            accept(login.complete(address, server, Map.of()), origin, "");
        } else {
            authenticate(login, origin);
        }
    }

    private void checkClient() {
        requireAdmitted(admission.checkClient(address.getAddress(), tlsSession().isPresent()), address.getAddress());
        if (node.logins().leaderOnly() && !node.host().role().writable()) {
            node.metrics().increment(ProxyCounter.REFUSED_CONNECTIONS);
            throw new FatalException(ProxyErrors.leaderOnly(node.host().leaderEndpoint()));
        }
    }

    /** Throws the {@link FatalException} for {@code refusal}, if it is present. */
    static void requireAdmitted(Optional<Admission.Refusal> refusal, InetAddress address) {
        if (refusal.isPresent()) {
            throw new FatalException(
                    switch (refusal.get()) {
                        case ADDRESS_NOT_ALLOWED ->
                            ProxyErrors.loginRefused(
                                    "the address " + address.getHostAddress() + " is not in ALLOWED_CLIENTS");
                        case TLS_REQUIRED -> ProxyErrors.TLS_REQUIRED;
                        case TOO_MANY_CONNECTIONS -> ProxyErrors.TOO_MANY_CLIENTS;
                        case TOO_MANY_FROM_ADDRESS -> ProxyErrors.TOO_MANY_FROM_ADDRESS;
                    });
        }
    }

    private void authenticate(Login login, Principal.Origin origin) {
        if (node.failedLogins().isBlocked(address.getAddress(), login.user())) {
            throw new FatalException(ProxyErrors.TOO_MANY_FAILED_LOGINS);
        }
        findRole(login, acceptsStaleRole(login, origin), role -> checkPassword(login, origin, role));
    }

    /** Returns whether the API asks for a check without a leader. It then grants only the right to read. */
    private boolean acceptsStaleRole(Login login, Principal.Origin origin) {
        return origin == Principal.Origin.READ_ONLY_API
                && "eventual".equals(login.settings().get(Refusals.CONSISTENCY))
                && node.host().role().leader().isEmpty();
    }

    /**
     * Finds the role as of the last commit in the cluster. A timeout never leads to an outdated copy, which could
     * accept a former password while a client keeps the leader busy.
     */
    private void findRole(Login login, boolean acceptsStale, Consumer<Role> action) {
        ProxyConfig.Timeouts timeouts = node.config().timeouts();
        Duration limit = Collections.min(List.of(
                timeouts.leaderWait(), timeouts.handshake().multipliedBy(4).dividedBy(5)));
        Duration remaining = limit.minusNanos(System.nanoTime() - startNanos);
        CompletionStage<Boolean> usesLocalCopy =
                acceptsStale ? CompletableFuture.completedFuture(true) : hasCurrentRoles();
        CompletionStage<Role> lookup = usesLocalCopy.thenComposeAsync(
                local -> local
                        ? node.roles().findLocal(login)
                        : node.roles().findOnLeader(login, client.channel().eventLoop()),
                client.channel().eventLoop());
        await(lookup, Collections.max(List.of(remaining, LOOKUP_TIMEOUT)), found -> {
            if (found.isPresent()) {
                action.accept(node.roles().admits(login.user()) ? found.get() : Role.NONE);
            } else if (System.nanoTime() - startNanos < limit.toNanos()) {
                after(RETRY_DELAY, () -> findRole(login, acceptsStale, action));
            } else {
                throw new FatalException(ProxyErrors.ROLES_UNAVAILABLE);
            }
        });
    }

    /** Returns whether this node's engine has all commits, after a short wait. */
    private CompletionStage<Boolean> hasCurrentRoles() {
        CommittedHistory history = node.host().history();
        EventLoop loop = client.channel().eventLoop();
        if (node.host().role().writable()) {
            return history.leaderReadIndex()
                    .thenApplyAsync(
                            seq -> {
                                minSeq = seq;
                                return node.host().leadsWith(seq);
                            },
                            loop);
        }
        // A witness has no use for a lease, which would make every commit wait for it.
        return node.host().remoteServer().isPresent()
                ? CompletableFuture.completedFuture(false)
                : history.readIndex().thenComposeAsync(this::catchUp, loop);
    }

    /** Returns whether this follower's engine has the transaction {@code seq}, after a short wait. */
    private CompletionStage<Boolean> catchUp(long seq) {
        minSeq = seq;
        RoleView role = node.host().role();
        ReadProgress progress = node.progress();
        boolean follows = role.readable() && !role.writable();
        if (!follows || progress.isApplied(seq) || progress.isFarBehind(seq)) {
            return CompletableFuture.completedFuture(follows && progress.isApplied(seq));
        }
        return progress.whenApplied(
                seq, node.config().timeouts().ownWriteWait(), client.channel().eventLoop());
    }

    private void checkPassword(Login login, Principal.Origin origin, Role role) {
        verify(login, passwordChallenge(login.user(), role.password()), () -> {
            if (!role.canLogIn()) {
                throw new FatalException(
                        ProxyErrors.loginRefused("the role \"" + login.user() + "\" may not log in (NOLOGIN)"));
            }
            accept(login.complete(address, server, role.defaults()), origin, role.identity());
        });
    }

    private Challenge passwordChallenge(String user, String stored) {
        if (stored.startsWith(Md5Challenge.PREFIX)) {
            return new Md5Challenge(stored, node.random());
        }
        return new ScramChallenge(
                ScramChallenge.isVerifier(stored)
                        ? stored
                        : ScramChallenge.decoy(
                                user, node.logins().peerKeys().get().getFirst()),
                tlsSession().map(SSLSession::getLocalCertificates).map(chain -> (X509Certificate) chain[0]),
                node.random());
    }

    private Optional<SSLSession> tlsSession() {
        return Optional.ofNullable(client.channel().pipeline().get(SslHandler.class))
                .map(handler -> handler.engine().getSession());
    }

    private void verify(Login login, Challenge challenge, Runnable onAccepted) {
        challenge.start(client.output());
        step = () -> {
            Message answer = Message.poll(client.input(), MAX_ANSWER_BYTES);
            if (answer == null) {
                return false;
            }
            if (answer.type() != FrontendMessages.PASSWORD) {
                throw new MalformedMessageException("message type: " + answer.type() + " (expected: a password)");
            }
            ByteBuf reply = Unpooled.buffer(); // The last reply reveals the verdict. A heap buffer needs no release.
            switch (challenge.onAnswer(answer.body(), reply)) {
                case ACCEPTED ->
                    after(verdictDelay(login, true), () -> {
                        client.output().writeBytes(reply);
                        onAccepted.run();
                    });
                case DENIED ->
                    after(verdictDelay(login, false), () -> {
                        node.metrics().increment(ProxyCounter.DENIED_LOGINS);
                        throw new FatalException(ProxyErrors.wrongPassword(login.user()));
                    });
                case CONTINUE -> client.output().writeBytes(reply);
            }
            return true;
        };
    }

    private Duration verdictDelay(Login login, boolean correct) {
        return node.failedLogins()
                .schedule(address.getAddress(), login.user(), correct)
                .orElseThrow(() -> new FatalException(ProxyErrors.TOO_MANY_FAILED_LOGINS));
    }

    private void accept(Login login, Principal.Origin origin, String identity) {
        if (login.user().equals(PostgresServer.OPERATOR_ROLE)
                || (login.database().equals(PostgresServer.METADATA_DATABASE)
                        && !login.user().equals(PostgresServer.METADATA_ROLE))) {
            throw new FatalException(Refusals.refuse("the login " + login, "it is reserved for the cluster"));
        }
        listener.onLogin(new Principal(login, origin, address, minSeq, identity));
    }
}

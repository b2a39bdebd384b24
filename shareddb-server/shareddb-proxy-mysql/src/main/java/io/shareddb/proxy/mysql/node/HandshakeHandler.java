package io.shareddb.proxy.mysql.node;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelPipeline;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.handshake.Authenticator;
import io.shareddb.protocol.handshake.LoginAttempt;
import io.shareddb.protocol.handshake.ServerLogin;
import io.shareddb.protocol.handshake.ServerLoginConfig;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.wire.PayloadDecoder;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.protocol.wire.SequenceCounter;
import io.shareddb.proxy.core.NodeMemory;
import io.shareddb.proxy.endpoint.Admission;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.endpoint.ProxyProtocol;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.Authentication;
import io.shareddb.proxy.mysql.auth.ClientCapabilities;
import io.shareddb.proxy.mysql.auth.PeerLogin;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.client.ProxyNode;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import io.shareddb.proxy.mysql.session.ProxySession;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Handles the login of one client. It consults {@link Admission}, verifies the password, opens the first
 * backend and then passes the channel to {@link ProxySession}. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, which ends the session.
final class HandshakeHandler implements Authenticator {
    /** The server version to announce until an engine's version is known. */
    private static final String FALLBACK_VERSION = "11.4.5-MariaDB-log";

    private final ProxyNode node;
    private final Authentication auth;
    private final SessionRegistry sessions;
    private final NodeMemory memory;
    private final ProxySession.Factory sessionFactory;
    private final Origin port;
    private Accounts.@Nullable Entry entry;
    private boolean limitsGuesses; // No client may delay the cluster's own logins, whose keys are random.
    private @Nullable ProxySession session;

    HandshakeHandler(
            ProxyNode node,
            Authentication auth,
            SessionRegistry sessions,
            NodeMemory memory,
            ProxySession.Factory sessionFactory,
            Origin port) {
        this.node = node;
        this.auth = auth;
        this.sessions = sessions;
        this.memory = memory;
        this.sessionFactory = sessionFactory;
        this.port = port;
    }

    /** Sends the greeting to the client of {@code channel}, or rejects the client if a connection limit is reached. */
    void accept(Channel channel) {
        long id = sessions.nextId(node.cluster().nodeNumber());
        if (!sessions.admission().open(id, port, clientAddress(channel).getAddress())) {
            channel.pipeline().addLast(new io.netty.channel.ChannelInboundHandlerAdapter() {
                @Override
                public void channelActive(io.netty.channel.ChannelHandlerContext ctx) {
                    ctx.writeAndFlush(PayloadEncoder.frame(
                                    ctx.alloc(), ProxyErrors.tooManyConnections(), new SequenceCounter()))
                            .addListener(ChannelFutureListener.CLOSE);
                }
            });
            return;
        }
        ProxySession proxySession = sessionFactory.create(id, channel);
        session = proxySession;
        sessions.add(proxySession.handle());
        channel.closeFuture().addListener(closed -> proxySession.channelClosed());
        CompletableFuture<ServerStatus> status = node.engine().greeting().get();
        if (status.isDone() || isPeer()) { // A peer has no use for the flags.
            greet(channel, proxySession, status.getNow(ServerStatus.AUTOCOMMIT));
        } else {
            status.thenAcceptAsync(flags -> greet(channel, proxySession, flags), channel.eventLoop());
        }
    }

    private void greet(Channel channel, ProxySession proxySession, ServerStatus status) {
        if (!channel.isOpen()) {
            return;
        }
        String version = node.engine().greetingVersion().orElse(FALLBACK_VERSION);
        ServerLoginConfig config = new ServerLoginConfig(
                version,
                proxySession.handle().id(),
                ClientCapabilities.offered(version.contains("MariaDB")),
                io.shareddb.protocol.capability.Collation.UTF8MB4_GENERAL_CI,
                status,
                io.shareddb.protocol.auth.NativePassword.NAME,
                node.config().tls().context(),
                node.config().timeouts().handshake(),
                1 << 24,
                attempt -> ClientCapabilities.compression(attempt, memory.decompressionKilobytes()));
        ServerLogin.addTo(
                        channel.pipeline(),
                        config,
                        this,
                        auth.authWorker().forClient(clientAddress(channel)),
                        auth.random())
                .session()
                .whenComplete((attempt, failure) -> {
                    if (failure == null) {
                        installSession(channel, proxySession);
                    }
                });
    }

    @Override
    public InetSocketAddress clientAddress(Channel channel) {
        return ProxyProtocol.clientAddress(channel);
    }

    private static void installSession(Channel channel, ProxySession session) {
        ChannelPipeline pipeline = channel.pipeline();
        pipeline.addLast(session);
        pipeline.remove(PayloadEncoder.class);
        pipeline.remove(PayloadDecoder.class);
    }

    @Override
    public CompletionStage<Optional<Credential>> credential(LoginAttempt attempt) {
        InetAddress address = address(attempt);
        if (isPeer()) { // The tunnel has authenticated the node.
            return CompletableFuture.completedFuture(Optional.of(new Credential.PlainPassword("")));
        }
        // The API has already admitted its caller.
        boolean fromApi = origin(attempt) == Origin.API;
        Optional<Admission.Refusal> refusal =
                fromApi ? Optional.empty() : sessions.admission().checkClient(address, attempt.encrypted());
        if (refusal.isPresent()) {
            return refuse(refusal.get(), attempt);
        }
        Optional<Accounts.Entry> clusterAccount =
                auth.clusterAccount(attempt.user(), attempt.login().attributes());
        limitsGuesses = clusterAccount.isEmpty();
        if (limitsGuesses && auth.failedLogins().isBlocked(address, attempt.user())) {
            return CompletableFuture.failedFuture(new SqlException(ProxyErrors.tooManyFailedLogins()));
        }
        CompletionStage<Optional<Accounts.Entry>> account = clusterAccount.isPresent()
                ? CompletableFuture.completedFuture(clusterAccount)
                : (fromApi ? auth.accounts().forAnyNode() : auth.accounts()).find(attempt.user(), address);
        return account.thenApply(found -> {
            entry = found.orElse(null); // This write happens before the event loop resumes the login.
            return found.map(Accounts.Entry::credential);
        });
    }

    private InetAddress address(LoginAttempt attempt) {
        return auth.api()
                .clientAddress(attempt.login().attributes(), ((InetSocketAddress) attempt.peer()).getAddress());
    }

    private Origin origin(LoginAttempt attempt) {
        if (isPeer()) {
            return Origin.PEER;
        }
        return auth.api().isApiLogin(attempt.login().attributes()) ? Origin.API : Origin.CLIENT;
    }

    private boolean isPeer() {
        return port == Origin.PEER;
    }

    private <T> CompletionStage<T> refuse(Admission.Refusal refusal, LoginAttempt attempt) {
        ErrPacket error = switch (refusal) {
            case ADDRESS_NOT_ALLOWED -> ProxyErrors.addressRefused(attempt.host());
            case TLS_REQUIRED -> ProxyErrors.tlsRequired();
            case TOO_MANY_CONNECTIONS -> ProxyErrors.tooManyConnections();
            case TOO_MANY_FROM_ADDRESS ->
                ProxyErrors.tooManyFromAddress(
                        attempt.user(), node.config().limits().maxPerAddress());
        };
        return CompletableFuture.failedFuture(new SqlException(error));
    }

    @Override
    public CompletionStage<OkPacket> accept(LoginAttempt attempt, Optional<LoginSecret> presented) {
        Accounts.Entry found = entry;
        ProxySession proxySession = session;
        InetAddress address = address(attempt);
        Optional<SessionLogin.Principal> principal = isPeer()
                ? PeerLogin.principal(attempt.login().attributes())
                : presented.flatMap(secret -> Optional.ofNullable(found)
                        .map(accountEntry -> new SessionLogin.Principal(
                                accountEntry.account(), secret, address, attempt.encrypted())));
        if (principal.isEmpty() || proxySession == null) {
            return CompletableFuture.failedFuture(new SqlException(Authenticator.accessDenied(attempt)));
        }
        if (found != null) {
            found.onVerified().accept(principal.get().secret());
        }
        Optional<Admission.Refusal> refusal =
                sessions.admission().logIn(proxySession.handle().id(), origin(attempt));
        if (refusal.isPresent()) {
            return refuse(refusal.get(), attempt);
        }
        return proxySession.starter().open(attempt, principal.get(), isPeer());
    }

    @Override
    public CompletionStage<ErrPacket> reject(LoginAttempt attempt) {
        ErrPacket denial = Authenticator.accessDenied(attempt);
        Accounts.Entry found = entry;
        // Programs try an empty password first, which MariaDB does not count either.
        return found == null || !attempt.passwordGiven()
                ? CompletableFuture.completedFuture(denial)
                : Objects.requireNonNull(session).starter().reject(found.account(), address(attempt), denial);
    }

    @Override
    public CompletionStage<?> awaitVerdict(LoginAttempt attempt, boolean correct) {
        return limitsGuesses
                ? Objects.requireNonNull(session).starter().awaitVerdict(address(attempt), attempt.user(), correct)
                : CompletableFuture.completedFuture(correct);
    }
}

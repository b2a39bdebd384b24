package io.shareddb.proxy.mysql;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelPipeline;
import io.shareddb.log.tls.RefusalLog;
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
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.config.ProxyMetrics;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.auth.ClientCapabilities;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.client.ProxyContext;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.session.ProxySession;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Handles the login of one client. It checks the address, the connection limits and the password, opens the first
 * backend and then passes the channel to {@link ProxySession}. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel, which ends the session.
final class Admission implements Authenticator {
    /** The server version to announce until an engine's version is known. */
    private static final String UNKNOWN_VERSION = "11.4.5-MariaDB-log";

    private static final RefusalLog REFUSALS =
            new RefusalLog(LoggerFactory.getLogger(Admission.class), System::nanoTime);

    private final ProxyContext context;
    private Accounts.@Nullable Entry entry;
    private @Nullable ProxySession session;

    Admission(ProxyContext context) {
        this.context = context;
    }

    /** Sends the greeting to the client of {@code channel}, or rejects the client if a connection limit is reached. */
    void accept(Channel channel) {
        ProxyMetrics metrics = context.metrics();
        metrics.connections.increment();
        ProxyConfig.Limits limits = context.config().limits();
        Optional<InetAddress> stranger = Optional.of(((InetSocketAddress) channel.remoteAddress()).getAddress())
                .filter(this::isStranger);
        // Peers do not count toward maxConnections, and they cannot be told from clients before the login.
        if (context.sessions().all().size() >= 2L * limits.maxConnections()
                || context.sessions().unauthenticated() >= limits.maxUnauthenticated()
                || (stranger.isPresent()
                        && !context.sessions().hasRoomForStranger(stranger.get(), limits.maxUnauthenticated()))) {
            metrics.refused.increment();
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
        long id = context.sessions().nextId(context.cluster().nodeNumber());
        ProxySession opened = new ProxySession(context, id, channel);
        session = opened;
        context.sessions().add(opened.handle(), stranger);
        channel.closeFuture().addListener(closed -> opened.channelClosed());
        String version = context.engine().last().map(LocalEngine::version).orElse(UNKNOWN_VERSION);
        ServerLoginConfig config = new ServerLoginConfig(
                version,
                id,
                ClientCapabilities.offered(version.contains("MariaDB")),
                io.shareddb.protocol.capability.Collation.UTF8MB4_GENERAL_CI,
                ServerStatus.AUTOCOMMIT,
                io.shareddb.protocol.auth.NativePassword.NAME,
                context.config().tls().context(),
                context.config().times().handshake(),
                1 << 24,
                attempt ->
                        ClientCapabilities.compression(attempt, context.memory().decompressionKilobytes()));
        ServerLogin.addTo(channel.pipeline(), config, this, context.authWorker(), context.random())
                .session()
                .whenComplete((attempt, failure) -> {
                    if (failure == null) {
                        takeOver(channel, opened);
                    }
                });
    }

    /** Returns whether {@code address} belongs to no known client or node. A new node can have such an address. */
    private boolean isStranger(InetAddress address) {
        return !address.isLoopbackAddress()
                && !context.config().clients().allows(address)
                && context.cluster().otherEndpoints().stream().noneMatch(node -> address.equals(node.getAddress()));
    }

    private static void takeOver(Channel channel, ProxySession session) {
        ChannelPipeline pipeline = channel.pipeline();
        pipeline.addLast(session);
        pipeline.remove(PayloadEncoder.class);
        pipeline.remove(PayloadDecoder.class);
    }

    @Override
    public CompletionStage<Optional<Credential>> credential(LoginAttempt attempt) {
        InetAddress address = address(attempt);
        Optional<String> peerKey = peerKey(attempt);
        if (peerKey.isPresent()) {
            return CompletableFuture.completedFuture(peerKey.map(Credential.PlainPassword::new));
        }
        boolean api = context.api().isOwn(attempt.login().attributes()); // The API has already admitted its caller.
        if (!api && !context.config().clients().allows(address)) {
            REFUSALS.refused(
                    "this node",
                    attempt.host(),
                    "the client at " + attempt.host(),
                    "its address is not in ALLOWED_CLIENTS");
            return refuse(ProxyErrors.addressRefused(attempt.host()));
        }
        if (!api && context.config().tls().required() && !attempt.encrypted()) {
            return refuse(ProxyErrors.tlsRequired());
        }
        ProxyConfig.Limits limits = context.config().limits();
        if (context.sessions().clients() >= limits.maxConnections()) {
            return refuse(ProxyErrors.tooManyConnections());
        }
        int there = context.sessions().clients(address);
        if (limits.maxPerAddress() > 0 && there >= limits.maxPerAddress()) {
            return refuse(ProxyErrors.tooManyFromAddress(attempt.user(), there));
        }
        Optional<Accounts.Entry> cluster =
                context.api().cluster(attempt.user(), attempt.login().attributes());
        CompletionStage<Optional<Accounts.Entry>> account = cluster.isPresent()
                ? CompletableFuture.completedFuture(cluster)
                : (api ? context.accounts().forAnyNode() : context.accounts()).find(attempt.user(), address);
        CompletableFuture<Boolean> delayed = new CompletableFuture<>();
        Duration delay = context.failedLogins().remainingDelay(address, attempt.user());
        if (delay.isZero()) {
            delayed.complete(true);
        } else {
            delayed.completeOnTimeout(true, delay.toNanos(), TimeUnit.NANOSECONDS);
        }
        return account.thenCombine(delayed, (found, waited) -> {
            entry = found.orElse(null); // This write happens before the event loop resumes the login.
            return found.map(Accounts.Entry::credential);
        });
    }

    private InetAddress address(LoginAttempt attempt) {
        return context.api().client(attempt.login().attributes(), ((InetSocketAddress) attempt.peer()).getAddress());
    }

    private boolean isPeer(LoginAttempt attempt) {
        return peerKey(attempt).isPresent();
    }

    private Optional<String> peerKey(LoginAttempt attempt) {
        return context.peers().keyOf(attempt.user(), attempt.login().attributes());
    }

    private <T> CompletionStage<T> refuse(ErrPacket error) {
        context.metrics().refused.increment();
        return CompletableFuture.failedFuture(new SqlException(error));
    }

    @Override
    public CompletionStage<OkPacket> accept(LoginAttempt attempt, Optional<LoginSecret> shown) {
        Accounts.Entry found = entry;
        ProxySession opened = session;
        InetAddress address = address(attempt);
        Optional<SessionLogin.Holder> holder = isPeer(attempt)
                ? context.peers().holder(attempt.user(), attempt.login().attributes())
                : shown.flatMap(secret -> Optional.ofNullable(found)
                        .map(known -> new SessionLogin.Holder(known.account(), secret, address, attempt.encrypted())));
        if (holder.isEmpty() || opened == null) {
            return CompletableFuture.failedFuture(new SqlException(Authenticator.accessDenied(attempt)));
        }
        context.failedLogins().succeeded(address, attempt.user());
        if (found != null) {
            found.shown().accept(holder.get().secret());
        }
        return opened.open(attempt, holder.get(), isPeer(attempt));
    }

    @Override
    public CompletionStage<ErrPacket> reject(LoginAttempt attempt) {
        ProxySession opened = session;
        if (opened == null) {
            return CompletableFuture.completedFuture(Authenticator.accessDenied(attempt));
        }
        InetAddress address = address(attempt);
        return opened.denied(address, attempt.user(), () -> Authenticator.accessDenied(attempt));
    }
}

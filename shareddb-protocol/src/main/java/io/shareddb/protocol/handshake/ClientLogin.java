package io.shareddb.protocol.handshake;

import static io.shareddb.protocol.capability.Capability.PLUGIN_AUTH;
import static io.shareddb.protocol.capability.Capability.SSL;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.unix.DomainSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import io.shareddb.protocol.auth.AuthenticationException;
import io.shareddb.protocol.auth.ClientExchange;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.auth.Nonce;
import io.shareddb.protocol.auth.UnsupportedMethodException;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.PayloadDecoder;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.protocol.wire.SequenceCounter;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Performs the client side of the login, then removes itself from the pipeline. Event loop only.
 *
 * <pre>greeting → (TLS →) authentication result ⇄ (method switch or more data) → done</pre>
 *
 * <p>After the login, the pipeline contains a {@link PayloadDecoder} and a {@link PayloadEncoder}. The caller adds its
 * own handler when {@link #session()} completes. A failed login closes the channel.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel; channelInactive handles it.
public final class ClientLogin extends ChannelInboundHandlerAdapter {
    private static final int MAX_HANDSHAKE_BYTES = 1 << 20; // Greetings, keys and errors are far smaller.

    /** The login phase, which determines how the next payload from the server is interpreted. */
    private sealed interface Phase permits AwaitGreeting, StartTls, AwaitAuthResult {}

    private record AwaitGreeting() implements Phase {}

    private record StartTls() implements Phase {}

    private record AwaitAuthResult(Greeting greeting, Capabilities capabilities, ClientExchange exchange)
            implements Phase {}

    private final ClientLoginConfig config;
    private final PayloadDecoder decoder;
    private final CompletableFuture<ClientSession> session = new CompletableFuture<>();
    private Phase phase = new AwaitGreeting();
    private @Nullable ScheduledFuture<?> timeout;

    private ClientLogin(ClientLoginConfig config, PayloadDecoder decoder) {
        this.config = config;
        this.decoder = decoder;
    }

    /**
     * Appends a decoder, an encoder and the login handler to {@code pipeline}. The channel must be connected or about
     * to connect.
     *
     * @return the login handler, whose {@link #session()} reports the result
     */
    public static ClientLogin addTo(ChannelPipeline pipeline, ClientLoginConfig config) {
        SequenceCounter sequence = new SequenceCounter();
        PayloadDecoder decoder = new PayloadDecoder(sequence, MAX_HANDSHAKE_BYTES);
        ClientLogin login = new ClientLogin(config, decoder);
        pipeline.addLast(decoder, new PayloadEncoder(sequence), login);
        return login;
    }

    /**
     * Returns the negotiated session. The stage completes on the event loop, before any further payload is read.
     *
     * @return a stage that fails with {@link SqlException} if the server rejects the login, or else with
     *     {@link AuthenticationException}, {@link MalformedPacketException} or an I/O error. A failure closes the
     *     channel
     */
    public CompletionStage<ClientSession> session() {
        return session;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        long millis = config.timeout().toMillis();
        timeout = ctx.executor()
                .schedule(
                        () -> fail(ctx, new AuthenticationException("login not finished within " + millis + "ms")),
                        millis,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf payload = (ByteBuf) message;
        try {
            if (session.isDone()) {
                return;
            }
            if (phase instanceof AwaitGreeting) {
                onGreeting(ctx, payload);
            } else if (phase instanceof AwaitAuthResult authPhase) {
                onAuthResult(ctx, payload, authPhase);
            } else {
                throw new MalformedPacketException("the server sent a packet during the TLS handshake");
            }
        } catch (MalformedPacketException | AuthenticationException | SqlException e) {
            fail(ctx, e);
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void onGreeting(ChannelHandlerContext ctx, ByteBuf payload) {
        if (ErrPacket.matches(payload)) {
            throw new SqlException(ErrPacket.read(payload));
        }
        Greeting greeting = Greeting.read(payload);
        Capabilities capabilities = config.negotiate(greeting.capabilities());
        SslContext tls = config.tls();
        if (tls == null) {
            logIn(ctx, greeting, capabilities);
            return;
        }
        if (!capabilities.has(SSL)) {
            throw new AuthenticationException(
                    "the server offers no TLS (expected: TLS): version=" + greeting.serverVersion());
        }
        phase = new StartTls();
        ctx.writeAndFlush(new SslRequest(capabilities, config.maxPacketBytes(), config.collation()));
        SslHandler handler = tls.newHandler(ctx.alloc());
        ctx.pipeline().addFirst(handler);
        handler.handshakeFuture().addListener(future -> {
            if (future.isSuccess()) {
                logIn(ctx, greeting, capabilities);
            } else {
                fail(ctx, future.cause());
            }
        });
    }

    private void logIn(ChannelHandlerContext ctx, Greeting greeting, Capabilities capabilities) {
        String method = greeting.authMethod() == null ? NativePassword.NAME : greeting.authMethod();
        // If the server's method is unsupported, offer a supported one. The server then switches to the account's
        // method.
        ClientExchange exchange = ClientExchange.of(
                        method, config.secret(), greeting.nonce(), isSecureTransport(ctx), config.requestPublicKey())
                .orElseGet(() -> newExchange(ctx, NativePassword.NAME, greeting.nonce()));
        phase = new AwaitAuthResult(greeting, capabilities, exchange);
        ctx.writeAndFlush(new LoginPacket(
                capabilities,
                config.maxPacketBytes(),
                config.collation(),
                config.user(),
                exchange.initialResponse(),
                config.database(),
                capabilities.has(PLUGIN_AUTH) ? exchange.method() : null,
                config.attributes(),
                0));
    }

    private void onAuthResult(ChannelHandlerContext ctx, ByteBuf payload, AwaitAuthResult authPhase) {
        Fields.require(payload, 1);
        int header = payload.getUnsignedByte(payload.readerIndex());
        switch (header) {
            case OkPacket.HEADER -> succeed(ctx, OkPacket.read(payload, authPhase.capabilities()), authPhase);
            case ErrPacket.HEADER -> throw new SqlException(ErrPacket.read(payload));
            case AuthSwitchRequest.HEADER -> {
                AuthSwitchRequest request = AuthSwitchRequest.read(payload);
                ClientExchange exchange = newExchange(ctx, request.method(), nonceOf(request));
                phase = new AwaitAuthResult(authPhase.greeting(), authPhase.capabilities(), exchange);
                ctx.writeAndFlush(exchange.initialResponse().toByteBuf());
            }
            case AuthMoreData.HEADER ->
                authPhase
                        .exchange()
                        .onMoreData(AuthMoreData.read(payload).data())
                        .ifPresent(response -> ctx.writeAndFlush(response.toByteBuf()));
            default ->
                throw new MalformedPacketException("response to the login starts with 0x" + Integer.toHexString(header)
                        + " (expected: 00, 01, fe, ff)");
        }
    }

    /**
     * Returns whether the password may be sent in clear text. This is safe over TLS and over a Unix socket, where
     * servers also expect clear text.
     */
    private boolean isSecureTransport(ChannelHandlerContext ctx) {
        return config.tls() != null
                || ctx.channel() instanceof DomainSocketChannel
                || ctx.channel() instanceof NioDomainSocketChannel;
    }

    private ClientExchange newExchange(ChannelHandlerContext ctx, String method, Nonce nonce) {
        return ClientExchange.of(method, config.secret(), nonce, isSecureTransport(ctx), config.requestPublicKey())
                .orElseThrow(() -> new UnsupportedMethodException(method));
    }

    private static Nonce nonceOf(AuthSwitchRequest request) {
        Bytes data = request.data();
        if (data.length() < Nonce.LENGTH) {
            throw new MalformedPacketException(
                    "switch to " + request.method() + " with " + data.length() + " bytes of nonce (expected: 20)");
        }
        return new Nonce(data.slice(0, Nonce.LENGTH));
    }

    private void succeed(ChannelHandlerContext ctx, OkPacket ok, AwaitAuthResult authPhase) {
        cancelTimeout();
        decoder.setMaxPayloadBytes(config.maxPacketBytes());
        ctx.pipeline().remove(this);
        session.complete(new ClientSession(authPhase.greeting(), authPhase.capabilities(), ok, config.tls() != null));
    }

    private void fail(ChannelHandlerContext ctx, Throwable cause) {
        cancelTimeout();
        session.completeExceptionally(cause);
        ctx.close();
    }

    private void cancelTimeout() {
        ScheduledFuture<?> timer = timeout;
        if (timer != null) {
            timer.cancel(false);
            timeout = null;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        fail(ctx, new ClosedChannelException());
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(ctx, cause);
    }
}

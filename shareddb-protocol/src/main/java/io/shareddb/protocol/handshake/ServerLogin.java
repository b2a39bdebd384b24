package io.shareddb.protocol.handshake;

import static io.shareddb.protocol.capability.Capability.PLUGIN_AUTH;
import static io.shareddb.protocol.capability.Capability.SSL;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import io.shareddb.protocol.auth.AuthStep;
import io.shareddb.protocol.auth.AuthWorker;
import io.shareddb.protocol.auth.AuthenticationException;
import io.shareddb.protocol.auth.CachingSha2Password;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.auth.Nonce;
import io.shareddb.protocol.auth.ServerExchange;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.CompressedPackets;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.PayloadDecoder;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.protocol.wire.SequenceCounter;
import java.nio.channels.ClosedChannelException;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the server side of the login, then removes itself from the pipeline. Event loop only.
 *
 * <pre>greeting sent → AwaitLogin → (TLS → AwaitLogin →) Verifying ⇄ AwaitAuthResponse → Done</pre>
 *
 * <p>After the login, the pipeline contains the negotiated compression, if any, a {@link PayloadDecoder} and a
 * {@link PayloadEncoder}. The decoder expects the first command with sequence number 0. A rejected client receives an
 * error packet, and the channel is closed. An unauthenticated client cannot make the server buffer more than {@value
 * #MAX_LOGIN_BYTES} bytes.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel; channelInactive handles it.
public final class ServerLogin extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(ServerLogin.class);

    private static final int MAX_LOGIN_BYTES = 64 * 1024;

    private static final int LINGER_MILLIS = 1000;

    /**
     * Extends the timeout while the server verifies credentials, so that a busy server does not time the client out.
     */
    private static final int VERIFICATION_TIMEOUT_FACTOR = 6;

    /** The login phase, which determines how the next payload from the client is interpreted. */
    private sealed interface Phase permits AwaitLogin, AwaitAuthResponse, Verifying, Done {}

    private record AwaitLogin(Nonce nonce, boolean encrypted) implements Phase {}

    private record AwaitAuthResponse(LoginAttempt attempt, ServerExchange exchange) implements Phase {}

    /** Credentials are being verified. A client packet is a protocol error in this phase. */
    private record Verifying() implements Phase {}

    private record Done() implements Phase {}

    private final ServerLoginConfig config;
    private final Authenticator authenticator;
    private final AuthWorker worker;
    private final SecureRandom random;
    private final SequenceCounter sequence;
    private final CompletableFuture<LoginAttempt> session = new CompletableFuture<>();
    private Phase phase = new Verifying();
    private @Nullable ScheduledFuture<?> timeout;

    private ServerLogin(
            ServerLoginConfig config,
            Authenticator authenticator,
            AuthWorker worker,
            SecureRandom random,
            SequenceCounter sequence) {
        this.config = config;
        this.authenticator = authenticator;
        this.worker = worker;
        this.random = random;
        this.sequence = sequence;
    }

    /**
     * Appends a decoder, an encoder and the login handler to {@code pipeline}. The channel must be connected or about
     * to connect.
     *
     * @param worker the server's authentication worker
     * @param random the source of nonces
     * @return the login handler, whose {@link #session()} reports the result
     */
    public static ServerLogin addTo(
            ChannelPipeline pipeline,
            ServerLoginConfig config,
            Authenticator authenticator,
            AuthWorker worker,
            SecureRandom random) {
        SequenceCounter sequence = new SequenceCounter();
        ServerLogin login = new ServerLogin(config, authenticator, worker, random, sequence);
        pipeline.addLast(new PayloadDecoder(sequence, MAX_LOGIN_BYTES), new PayloadEncoder(sequence), login);
        return login;
    }

    /**
     * Returns the successful login. The stage completes on the event loop, before any command is read.
     *
     * @return a stage that fails with {@link SqlException} if the client is rejected, or else with
     *     {@link AuthenticationException}, {@link MalformedPacketException} or an I/O error. A failure closes the
     *     channel
     */
    public CompletionStage<LoginAttempt> session() {
        return session;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        if (ctx.channel().isActive()) {
            sendGreeting(ctx);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        sendGreeting(ctx);
        ctx.fireChannelActive();
    }

    private void sendGreeting(ChannelHandlerContext ctx) {
        if (timeout != null || session.isDone()) {
            return; // The greeting has already been sent.
        }
        Nonce nonce = Nonce.random(random);
        enter(ctx, new AwaitLogin(nonce, false));
        ctx.writeAndFlush(new Greeting(
                config.serverVersion(),
                config.threadId(),
                nonce,
                offeredCapabilities(),
                config.collation(),
                config.status(),
                offeredCapabilities().has(PLUGIN_AUTH) ? config.defaultMethod() : null));
    }

    private Capabilities offeredCapabilities() {
        return config.tls() == null
                ? config.capabilities().without(SSL)
                : config.capabilities().with(SSL);
    }

    /** Enters the phase {@code next} and starts its timeout. */
    private void enter(ChannelHandlerContext ctx, Phase next) {
        cancelTimeout();
        phase = next;
        long millis = config.timeout().toMillis() * (next instanceof Verifying ? VERIFICATION_TIMEOUT_FACTOR : 1);
        timeout = ctx.executor().schedule(() -> onTimeout(ctx, millis), millis, TimeUnit.MILLISECONDS);
    }

    private void onTimeout(ChannelHandlerContext ctx, long millis) {
        refuse(
                ctx,
                new ErrPacket(1159, "08S01", "Login not finished within " + millis + "ms"),
                new AuthenticationException("login not finished within " + millis + "ms"));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf payload = (ByteBuf) message;
        try {
            if (phase instanceof AwaitLogin currentPhase) {
                onLogin(ctx, payload, currentPhase);
            } else if (phase instanceof AwaitAuthResponse awaited) {
                Bytes response = Bytes.of(payload);
                boolean passwordGiven = !CachingSha2Password.isEmptyPassword(response);
                verify(ctx, awaited.attempt().withPasswordGiven(passwordGiven), awaited.exchange(), response);
            } else if (phase instanceof Verifying) {
                throw new MalformedPacketException("the client sent a packet while its login was being verified");
            }
        } catch (MalformedPacketException e) {
            refuseMalformed(ctx, e);
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void onLogin(ChannelHandlerContext ctx, ByteBuf payload, AwaitLogin currentPhase) {
        SslContext tls = config.tls();
        if (tls != null && !currentPhase.encrypted() && SslRequest.matches(payload)) {
            phase = new AwaitLogin(currentPhase.nonce(), true);
            startTls(ctx, tls);
            return;
        }
        LoginPacket login = LoginPacket.read(payload);
        LoginAttempt attempt = new LoginAttempt(
                login,
                offeredCapabilities().and(login.capabilities()),
                authenticator.clientAddress(ctx.channel()),
                currentPhase.encrypted(),
                !CachingSha2Password.isEmptyPassword(login.authResponse()),
                currentPhase.nonce());
        enter(ctx, new Verifying());
        continueWith(ctx, authenticator.credential(attempt), found -> {
            Credential credential = found.orElseGet(this::decoyCredential);
            String method = login.authMethod() == null ? NativePassword.NAME : login.authMethod();
            boolean methodSupported = credential.methods().contains(method);
            // A client that does not support the greeting's method names another method. Some clients then omit
            // the authentication response, so the server must request it with a method switch.
            if (methodSupported
                    && (method.equals(config.defaultMethod())
                            || !attempt.capabilities().has(PLUGIN_AUTH))) {
                verify(
                        ctx,
                        attempt,
                        newExchange(method, credential, currentPhase.nonce(), attempt),
                        login.authResponse());
            } else {
                String preferred = credential.methods().get(0);
                boolean lacksPreferredMethod =
                        !methodSupported && preferred.equals(config.defaultMethod()) && !method.equals(preferred);
                boolean useClientMethod = methodSupported
                        || (lacksPreferredMethod && credential.fallbackMethods().contains(method));
                switchMethod(ctx, attempt, credential, useClientMethod ? method : preferred);
            }
        });
    }

    /** Returns a random password, so that a login of an unknown user fails exactly like one with a wrong password. */
    private Credential decoyCredential() {
        return new Credential.PlainPassword(Nonce.random(random).bytes().toHex());
    }

    private ServerExchange newExchange(String method, Credential credential, Nonce nonce, LoginAttempt attempt) {
        return ServerExchange.of(method, credential, nonce, attempt.encrypted(), worker);
    }

    private void switchMethod(ChannelHandlerContext ctx, LoginAttempt attempt, Credential credential, String method) {
        if (!attempt.capabilities().has(PLUGIN_AUTH)) {
            ErrPacket error =
                    new ErrPacket(1251, "08004", "Client does not support authentication protocol requested by server");
            refuse(ctx, error, new SqlException(error));
            return;
        }
        Nonce nonce = Nonce.random(random);
        enter(ctx, new AwaitAuthResponse(attempt.withNonce(nonce), newExchange(method, credential, nonce, attempt)));
        ctx.writeAndFlush(new AuthSwitchRequest(method, nonce.bytes().concat(Bytes.of(new byte[1]))));
    }

    private void verify(ChannelHandlerContext ctx, LoginAttempt attempt, ServerExchange exchange, Bytes response) {
        enter(ctx, new Verifying());
        continueWith(ctx, exchange.onResponse(response), step -> {
            CompletionStage<?> due = step.verdict() == AuthStep.Verdict.CONTINUE
                    ? CompletableFuture.completedFuture(step)
                    : authenticator.awaitVerdict(attempt, step.verdict() == AuthStep.Verdict.ACCEPT);
            continueWith(ctx, due, _ -> onStep(ctx, attempt, exchange, step));
        });
    }

    private void onStep(ChannelHandlerContext ctx, LoginAttempt attempt, ServerExchange exchange, AuthStep step) {
        if (!step.data().isEmpty()) {
            ctx.write(new AuthMoreData(step.data()));
        }
        switch (step.verdict()) {
            case CONTINUE -> {
                enter(ctx, new AwaitAuthResponse(attempt, exchange));
                ctx.flush();
            }
            case REJECT ->
                continueWith(ctx, authenticator.reject(attempt), error -> refuse(ctx, error, new SqlException(error)));
            case ACCEPT ->
                continueWith(
                        ctx,
                        authenticator.accept(attempt, step.presentedSecret()),
                        ok -> succeed(ctx, attempt, withCertificateProof(ctx, exchange, ok)));
        }
    }

    private static OkPacket withCertificateProof(ChannelHandlerContext ctx, ServerExchange exchange, OkPacket ok) {
        SslHandler tls = ctx.pipeline().get(SslHandler.class);
        Certificate[] chain = tls == null ? null : tls.engine().getSession().getLocalCertificates();
        try {
            return chain == null ? ok : ok.withInfo(exchange.certificateProof(Bytes.of(chain[0].getEncoded())));
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that was just sent cannot be encoded", e);
        }
    }

    private void succeed(ChannelHandlerContext ctx, LoginAttempt attempt, OkPacket ok) {
        cancelTimeout();
        phase = new Done();
        ctx.writeAndFlush(ok.forCapabilities(attempt.capabilities()));
        sequence.reset();
        PayloadDecoder decoder = ctx.pipeline().get(PayloadDecoder.class);
        config.compression().apply(attempt).ifPresent(chosen -> {
            CompressedPackets.addTo(ctx.pipeline(), ctx.pipeline().context(decoder), chosen);
            decoder.acceptAnySequence();
        });
        decoder.setMaxPayloadBytes(config.maxPacketBytes());
        ctx.pipeline().remove(this);
        session.complete(attempt);
    }

    /**
     * Inserts TLS below the codec. Any bytes that the decoder has buffered after the SSL request belong to TLS.
     * Removing the decoder forwards them to the TLS handler, so clear text is never mistaken for protected data.
     */
    private void startTls(ChannelHandlerContext ctx, SslContext tls) {
        ChannelPipeline pipeline = ctx.pipeline();
        ChannelHandlerContext plaintextDecoder = pipeline.context(PayloadDecoder.class);
        SslHandler handler = tls.newHandler(ctx.alloc());
        pipeline.addAfter(plaintextDecoder.name(), null, handler);
        pipeline.addAfter(pipeline.context(handler).name(), null, new PayloadDecoder(sequence, MAX_LOGIN_BYTES));
        pipeline.remove(plaintextDecoder.handler());
        handler.handshakeFuture().addListener(future -> {
            if (!future.isSuccess()) {
                fail(ctx, future.cause());
            }
        });
    }

    /** Passes the value of {@code stage} to {@code next} on the event loop, unless the login has already finished. */
    private <T> void continueWith(ChannelHandlerContext ctx, CompletionStage<T> stage, Consumer<T> next) {
        stage.whenComplete((value, failure) -> {
            if (ctx.executor().inEventLoop()) {
                proceed(ctx, value, failure, next);
            } else {
                ctx.executor().execute(() -> proceed(ctx, value, failure, next));
            }
        });
    }

    private <T> void proceed(ChannelHandlerContext ctx, T value, @Nullable Throwable failure, Consumer<T> next) {
        if (session.isDone()) {
            return;
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause == null) {
            try {
                next.accept(value);
            } catch (RuntimeException e) { // The stage would swallow it, and the client would wait for the timeout.
                log.warn("the login of {} failed unexpectedly", ctx.channel().remoteAddress(), e);
                proceed(ctx, value, e, _ -> {});
            }
        } else if (cause instanceof SqlException refused) {
            refuse(ctx, refused.error(), refused);
        } else {
            refuse(ctx, new ErrPacket(1105, "HY000", "Login cannot be checked now"), cause);
        }
    }

    private void refuseMalformed(ChannelHandlerContext ctx, MalformedPacketException cause) {
        refuse(ctx, new ErrPacket(1043, "08S01", "Bad handshake: " + cause.getMessage()), cause);
    }

    private void refuse(ChannelHandlerContext ctx, ErrPacket error, Throwable cause) {
        if (session.isDone()) {
            return;
        }
        cancelTimeout();
        phase = new Done();
        ctx.writeAndFlush(error).addListener(ChannelFutureListener.CLOSE);
        // Close after a delay in any case, because the client may never read the error.
        ctx.executor().schedule(() -> ctx.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
        session.completeExceptionally(cause);
    }

    private void fail(ChannelHandlerContext ctx, Throwable cause) {
        cancelTimeout();
        phase = new Done();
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
        if (cause instanceof MalformedPacketException malformed) {
            refuseMalformed(ctx, malformed);
        } else {
            fail(ctx, cause);
        }
    }
}

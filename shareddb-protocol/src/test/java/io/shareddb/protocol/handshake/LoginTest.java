package io.shareddb.protocol.handshake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.shareddb.protocol.Golden;
import io.shareddb.protocol.Loopback;
import io.shareddb.protocol.auth.AuthWorker;
import io.shareddb.protocol.auth.AuthenticationException;
import io.shareddb.protocol.auth.CachingSha2Password;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.PayloadEncoder;
import io.shareddb.protocol.wire.SequenceCounter;
import io.shareddb.testing.Threads;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoginTest {
    /** The hash that MySQL 9.7.4 stored for "pässwörd". */
    private static final Bytes STORED_HASH =
            Bytes.hex("24412430304124207D7562761F0D08750E3C7A374201140D6F7C65475056792F722F4F70"
                    + "3570612E364A71687A476C2F6F7075784A4D4E6F71576865516C645346426D366B43");

    private final Loopback loopback = new Loopback();
    private final ExecutorService executor = Executors.newSingleThreadExecutor();
    private final AuthWorker worker = new AuthWorker(executor);
    private final LinkedBlockingQueue<CompletableFuture<LoginAttempt>> logins = new LinkedBlockingQueue<>();

    @AfterEach
    void stop() {
        loopback.close();
        executor.shutdownNow();
    }

    /** A timeout that suffices on a busy machine, unlike the defaults. */
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(60);

    private static ServerLoginConfig serverConfig() {
        return ServerLoginConfig.of("8.0.99", 7).withTimeout(LONG_TIMEOUT);
    }

    private static ClientLoginConfig clientConfig(String user, String password) {
        return ClientLoginConfig.of(user, password).withTimeout(LONG_TIMEOUT);
    }

    private InetSocketAddress serve(ServerLoginConfig config, @Nullable Credential credential) {
        return loopback.serve(pipeline -> logins.add(ServerLogin.addTo(
                        pipeline,
                        config,
                        attempt -> CompletableFuture.completedFuture(Optional.ofNullable(credential)),
                        worker,
                        new SecureRandom())
                .session()
                .toCompletableFuture()));
    }

    private ClientSession logIn(InetSocketAddress server, ClientLoginConfig config) {
        CompletableFuture<ClientSession> session = new CompletableFuture<>();
        Channel channel = loopback.connect(
                server,
                pipeline -> ClientLogin.addTo(pipeline, config).session().whenComplete((value, failure) -> {
                    if (failure != null) {
                        session.completeExceptionally(failure);
                    } else {
                        session.complete(value);
                    }
                }));
        try {
            ClientSession result = session.orTimeout(60, TimeUnit.SECONDS).join();
            assertThat(channel.isActive()).isTrue();
            return result;
        } catch (CompletionException e) {
            assertThat(channel.closeFuture().awaitUninterruptibly(60, TimeUnit.SECONDS))
                    .isTrue();
            throw e;
        }
    }

    private LoginAttempt awaitServerLogin() throws Exception {
        CompletableFuture<LoginAttempt> login = logins.poll(60, TimeUnit.SECONDS);
        return Objects.requireNonNull(login).orTimeout(60, TimeUnit.SECONDS).join();
    }

    @ParameterizedTest
    @CsvSource({
        "mysql_native_password, plain, pässwörd",
        "mysql_native_password, native, pässwörd",
        "mysql_native_password, cache, pässwörd",
        "caching_sha2_password, plain, pässwörd",
        "caching_sha2_password, native, pässwörd",
        "caching_sha2_password, cache, pässwörd",
        "mysql_native_password, plain, ''",
        "mysql_native_password, native, ''",
        "mysql_native_password, cache, ''",
        "caching_sha2_password, plain, ''",
        "caching_sha2_password, native, ''",
        "caching_sha2_password, cache, ''",
    })
    void logsInWithEveryCredentialType(String method, String kind, String password) throws Exception {
        Credential credential = credential(kind, password);
        InetSocketAddress server = serve(serverConfig().withDefaultMethod(method), credential);
        ClientSession session = logIn(
                server,
                clientConfig("someone", password).withDatabase("shop").withAttributes(Map.of("program_name", "test")));
        assertThat(session.greeting().serverVersion()).isEqualTo("8.0.99");
        assertThat(session.greeting().threadId()).isEqualTo(7);
        assertThat(session.encrypted()).isFalse();
        LoginAttempt attempt = awaitServerLogin();
        assertThat(attempt.user()).isEqualTo("someone");
        assertThat(attempt.login().database()).isEqualTo("shop");
        assertThat(attempt.login().attributes()).containsExactly(Map.entry("program_name", "test"));
        assertThat(attempt.capabilities()).isEqualTo(session.capabilities());
        assertThat(attempt.capabilities().has(Capability.DEPRECATE_EOF)).isTrue();

        assertThatThrownBy(() -> logIn(server, clientConfig("someone", password + "x")))
                .hasCauseInstanceOf(SqlException.class)
                .hasMessageContaining(
                        "1045 (28000): Access denied for user 'someone'@'127.0.0.1' (using password: YES)");
    }

    @Test
    void saltedHashRequiresRsaEncryptedPassword() throws Exception {
        InetSocketAddress server = serve(
                serverConfig().withDefaultMethod(CachingSha2Password.NAME), Credential.SaltedHash.parse(STORED_HASH));
        ClientLoginConfig config = clientConfig("pw", "pässwörd");
        assertThatThrownBy(() -> logIn(server, config))
                .hasCauseInstanceOf(AuthenticationException.class)
                .hasMessageContaining("public key");
        logIn(server, config.withRequestPublicKey(true));
        logIn(server, config.withRequestPublicKey(true));
        assertThatThrownBy(() -> logIn(server, clientConfig("pw", "password").withRequestPublicKey(true)))
                .hasMessageContaining("1045");
    }

    @ParameterizedTest
    @CsvSource({"salted, caching_sha2_password", "native, caching_sha2_password", "salted, mysql_native_password"})
    void logsInThroughTls(String kind, String method) throws Exception {
        InetSocketAddress server =
                serve(serverConfig().withDefaultMethod(method).withTls(serverTls()), credential(kind, "pässwörd"));
        SslContext clientTls = SslContextBuilder.forClient()
                .trustManager(resource("certificate.pem"))
                .endpointIdentificationAlgorithm("")
                .build();
        ClientSession session = logIn(server, clientConfig("pw", "pässwörd").withTls(clientTls));
        assertThat(session.encrypted()).isTrue();
        assertThat(session.capabilities().has(Capability.SSL)).isTrue();
        assertThat(awaitServerLogin().encrypted()).isTrue();
    }

    @Test
    void clientRequiringTlsRejectsServerWithoutTls() throws Exception {
        InetSocketAddress server = serve(serverConfig(), null);
        SslContext clientTls = SslContextBuilder.forClient().build();
        assertThatThrownBy(() -> logIn(server, clientConfig("u", "p").withTls(clientTls)))
                .hasMessageContaining("the server offers no TLS");
    }

    @Test
    void unknownUserIsRefusedLikeAWrongPassword() throws Exception {
        InetSocketAddress server = serve(serverConfig(), null);
        assertThatThrownBy(() -> logIn(server, clientConfig("nobody", "")))
                .hasMessageContaining("Access denied for user 'nobody'@'127.0.0.1' (using password: NO)");
    }

    @Test
    void silentClientTimesOut() throws Exception {
        InetSocketAddress server = serve(serverConfig().withTimeout(Duration.ofMillis(50)), null);
        loopback.connect(server, pipeline -> {});
        assertThatThrownBy(this::awaitServerLogin).hasMessageContaining("login not finished within 50ms");
    }

    @Test
    void slowVerificationDoesNotTimeOutTheClient() throws Exception {
        Duration timeout = Duration.ofMillis(200);
        InetSocketAddress server = loopback.serve(pipeline -> logins.add(ServerLogin.addTo(
                        pipeline,
                        serverConfig().withTimeout(timeout),
                        attempt -> CompletableFuture.supplyAsync(
                                () -> Optional.of(credential("plain", "p")),
                                CompletableFuture.delayedExecutor(
                                        2 * timeout.toMillis(), TimeUnit.MILLISECONDS, Threads.PER_TASK)),
                        worker,
                        new SecureRandom())
                .session()
                .toCompletableFuture()));
        logIn(server, clientConfig("u", "p"));
        assertThat(awaitServerLogin().user()).isEqualTo("u");
    }

    @Test
    void silentServerTimesOut() throws Exception {
        InetSocketAddress server = loopback.serve(pipeline -> {});
        assertThatThrownBy(() -> logIn(server, clientConfig("u", "p").withTimeout(Duration.ofMillis(50))))
                .hasMessageContaining("login not finished within 50ms");
    }

    @Test
    void oversizedPacketBeforeLoginIsRejected() throws Exception {
        InetSocketAddress server = serve(serverConfig(), null);
        Channel channel = loopback.connect(server, pipeline -> {});
        channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {-1, -1, -1, 1}))
                .syncUninterruptibly();
        assertThatThrownBy(this::awaitServerLogin).hasMessageContaining("payload of at least 16777215 bytes");
        assertThat(channel.closeFuture().awaitUninterruptibly(60, TimeUnit.SECONDS))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "native"})
    void clientLackingDefaultMethodIsSwitchedToItsOwnMethod(String kind) throws Exception {
        InetSocketAddress server = serve(serverConfig(), credential(kind, "secret2"));
        LinkedBlockingQueue<String> received = new LinkedBlockingQueue<>();
        Channel channel = loopback.connect(
                server,
                pipeline -> pipeline.addLast(
                                new LengthFieldBasedFrameDecoder(ByteOrder.LITTLE_ENDIAN, 1024, 0, 3, 1, 0, true))
                        .addLast(new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext ctx, Object packet) {
                                received.add(((ByteBuf) packet).toString(StandardCharsets.ISO_8859_1));
                                ((ByteBuf) packet).release();
                            }
                        }));
        assertThat(received.poll(60, TimeUnit.SECONDS)).contains("mysql_native_password");
        // Mimic the MySQL 9 client, which lacks mysql_native_password and does not respond to that method's nonce.
        LoginPacket recorded = LoginPacket.read(Golden.payload("login_mysql97_cli"));
        LoginPacket login = new LoginPacket(
                recorded.capabilities(),
                recorded.maxPacketBytes(),
                recorded.collation(),
                recorded.user(),
                Bytes.EMPTY,
                recorded.database(),
                recorded.authMethod(),
                recorded.attributes(),
                0);
        SequenceCounter sequence = new SequenceCounter();
        sequence.set(1);
        channel.writeAndFlush(PayloadEncoder.frame(channel.alloc(), login, sequence))
                .syncUninterruptibly();
        assertThat(received.poll(60, TimeUnit.SECONDS)).contains("\u00fecaching_sha2_password");
        channel.close().syncUninterruptibly();
    }

    @Test
    void acceptsClientHelloInSameWriteAsSslRequest() throws Exception {
        InetSocketAddress server = serve(serverConfig().withTls(serverTls()), null);
        EmbeddedChannel hello =
                new EmbeddedChannel(SslContextBuilder.forClient().build().newHandler(UnpooledByteBufAllocator.DEFAULT));
        ByteBuf clientHello = hello.readOutbound();
        ByteBuf response = sendSslRequest(server, clientHello);
        assertThat(response.getByte(0)).isEqualTo((byte) 22); // a TLS handshake record
        response.release();
        hello.finishAndReleaseAll();
    }

    @Test
    void rejectsClearTextLoginAfterSslRequest() throws Exception {
        InetSocketAddress server = serve(
                serverConfig().withTls(serverTls()).withTimeout(Duration.ofMillis(500)),
                new Credential.PlainPassword("secret2"));
        LoginPacket login = LoginPacket.read(Golden.payload("login_mysql97_cli"));
        SequenceCounter sequence = new SequenceCounter();
        sequence.set(2);
        sendSslRequest(server, PayloadEncoder.frame(UnpooledByteBufAllocator.DEFAULT, login, sequence))
                .release();
        assertThatThrownBy(this::awaitServerLogin).isInstanceOf(CompletionException.class);
    }

    private static SslContext serverTls() throws SSLException {
        return SslContextBuilder.forServer(resource("certificate.pem"), resource("key.pem"))
                .build();
    }

    /** Sends an SslRequest and {@code trailingBytes} in a single write, and returns the server's response. */
    private ByteBuf sendSslRequest(InetSocketAddress server, ByteBuf trailingBytes) throws Exception {
        LinkedBlockingQueue<ByteBuf> received = new LinkedBlockingQueue<>();
        Channel channel = loopback.connect(
                server,
                pipeline -> pipeline.addLast(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
                        received.add((ByteBuf) bytes);
                    }

                    @Override
                    public void channelInactive(ChannelHandlerContext ctx) {
                        received.add(Unpooled.EMPTY_BUFFER);
                    }
                }));
        Objects.requireNonNull(received.poll(60, TimeUnit.SECONDS)).release(); // Skip the greeting.
        SequenceCounter sequence = new SequenceCounter();
        sequence.set(1);
        SslRequest request = SslRequest.read(Golden.payload("ssl_request_mysql97_cli"));
        ByteBuf head = PayloadEncoder.frame(channel.alloc(), request, sequence);
        channel.writeAndFlush(Unpooled.wrappedBuffer(head, trailingBytes)).syncUninterruptibly();
        ByteBuf response = Objects.requireNonNull(received.poll(60, TimeUnit.SECONDS));
        channel.close().syncUninterruptibly();
        return response;
    }

    private static InputStream resource(String name) {
        return Objects.requireNonNull(LoginTest.class.getResourceAsStream(name), name);
    }

    private static Credential credential(String kind, String password) {
        return switch (kind) {
            case "plain" -> new Credential.PlainPassword(password);
            case "native" -> new Credential.NativeHash(NativePassword.storedHash(password));
            case "salted" -> Credential.SaltedHash.parse(STORED_HASH);
            case "cache" -> new Credential.CacheEntry(CachingSha2Password.cacheEntry(password));
            default -> throw new IllegalArgumentException(kind);
        };
    }
}

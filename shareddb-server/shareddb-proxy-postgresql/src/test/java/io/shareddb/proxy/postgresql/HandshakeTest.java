package io.shareddb.proxy.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ClientTls;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.core.ApiLogin;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.endpoint.Admission;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.endpoint.Pump;
import io.shareddb.proxy.postgresql.auth.Login;
import io.shareddb.proxy.postgresql.link.FatalException;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.session.PostgresHost;
import io.shareddb.proxy.postgresql.session.Principal;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decisions that precede the check of a password, on a node with {@code LOGIN_ON_LEADER_ONLY}. */
class HandshakeTest {
    private final EmbeddedChannel channel = new EmbeddedChannel() {
        @Override
        protected SocketAddress remoteAddress0() {
            return new InetSocketAddress("192.0.2.1", 4711);
        }
    };
    private final Link link = new Link(channel);
    private final PostgresHost host = new PostgresHost();
    private final List<Principal> logins = new ArrayList<>();
    private ProxyConfig config = allowing("192.0.2.1");
    private final ProxyNode node = withFrozenClock(ProxyNode.create(
            () -> config,
            new WireProtocol.LoginPolicy(user -> true, true, "", () -> true, List::of),
            host,
            new ProxyMetrics(List.of()),
            channel.eventLoop()));
    private final Handshake handshake = new Handshake(
            node,
            new Admission(() -> config, node.metrics()),
            link,
            Origin.CLIENT,
            new Pump(channel.eventLoop(), () -> {}),
            new RecordingListener());

    private static ProxyNode withFrozenClock(ProxyNode node) {
        return new ProxyNode(
                node.currentConfig(),
                node.logins(),
                node.host(),
                node.random(),
                node.api(),
                new FailedLogins(() -> 0),
                node.engine(),
                node.hazards(),
                node.roles(),
                node.connector(),
                node.progress(),
                node.feedback(),
                node.catalogs(),
                node.poisonQueries(),
                node.outcomes(),
                node.memory(),
                node.metrics(),
                node.statistics());
    }

    private static ProxyConfig allowing(String clients) {
        return ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse(clients));
    }

    @BeforeEach
    void freezeTime() {
        channel.freezeTime();
    }

    @AfterEach
    void close() {
        link.close();
        channel.finishAndReleaseAll();
        node.close();
    }

    private void send(StartupPacket packet) {
        channel.writeInbound(packet.write(Unpooled.buffer()));
        handshake.advance();
    }

    private void logIn(String user, Map<String, String> parameters) {
        Map<String, String> all = new HashMap<>(Map.of("user", user));
        all.putAll(parameters);
        send(new StartupPacket.StartupMessage(all));
    }

    private void assertRefused(String user, Map<String, String> parameters, String reason) {
        assertThatThrownBy(() -> logIn(user, parameters))
                .isInstanceOf(FatalException.class)
                .hasMessageContaining(reason);
        assertThat(logins).isEmpty();
    }

    private static Map<String, String> withoutPassword(ApiLogin api) {
        Map<String, String> attributes = new HashMap<>(api.attributes("192.0.2.2", false));
        attributes.put(Login.TRUSTED, "");
        return attributes;
    }

    @Test
    void clientMustBeAllowedEvenIfItClaimsToBeTheApi() {
        config = allowing("192.0.2.2");

        assertRefused("app", withoutPassword(new ApiLogin("guess")), "192.0.2.1 is not in ALLOWED_CLIENTS");
    }

    @Test
    void declinedEncryptionDoesNotCountAsTls() throws SSLException {
        config = config.toBuilder()
                .tls(new ClientTls(SslContextBuilder.forClient().build(), true))
                .build();
        send(StartupPacket.EncryptionRequest.GSS);

        assertThat(link.output().toString(UTF_8)).isEqualTo("N");
        assertRefused("app", Map.of(), "only connections with TLS");
    }

    @Test
    void encryptionIsNegotiatedOnce() {
        send(StartupPacket.EncryptionRequest.TLS);

        assertThatThrownBy(() -> send(StartupPacket.EncryptionRequest.TLS)).hasMessageContaining("repeated request");
    }

    @Test
    void plainTextBehindTheRequestForTlsIsRefused() throws SSLException {
        config = config.toBuilder()
                .tls(new ClientTls(SslContextBuilder.forClient().build(), true))
                .build();
        channel.writeInbound(StartupPacket.EncryptionRequest.TLS.write(Unpooled.buffer()));

        assertThatThrownBy(() -> logIn("app", Map.of())).hasMessageContaining("unencrypted data");
    }

    @Test
    void followerRefusesClients() {
        host.writable = false;

        assertRefused("app", Map.of(), "LOGIN_ON_LEADER_ONLY");
    }

    @Test
    void followerAdmitsItsApi() {
        host.writable = false;
        logIn("app", withoutPassword(node.api()));

        assertThat(logins).extracting(Principal::origin).containsExactly(Principal.Origin.API);
    }

    @Test
    void notEvenTheApiLogsInAsTheOperator() {
        assertRefused(PostgresServer.OPERATOR_ROLE, withoutPassword(node.api()), "reserved for the cluster");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            user,                 '',               names no user
            replication,          true,             physical replication
            USER,                 postgres,         is not a setting
            options,              --replication=on, is not a setting
            options,              -c _pq_.a=b,      is not a setting
            options,              -Duser=postgres,  expected: -c name=value
            options,              -c,               expected: -c name=value
            shareddb.consistency, weak,             expected: eventual
            """)
    void invalidParameterIsRefused(String name, String value, String reason) {
        assertRefused("app", Map.of(name, value), reason);
    }

    @Test
    void numberOfSettingsIsBounded() {
        Map<String, String> settings = new HashMap<>();
        IntStream.rangeClosed(0, 100).forEach(i -> settings.put("a.b" + i, ""));

        assertRefused("app", settings, "more than 100 settings");
    }

    @Test
    void clientThatKeepsGuessingGetsNoChallenge() throws Exception {
        for (int guess = 0; guess < 6; guess++) {
            assertThat(node.failedLogins().schedule(InetAddress.getByName("192.0.2.1"), "app", false))
                    .isPresent();
        }

        assertRefused("app", Map.of(), FailedLogins.REFUSAL);
        assertThat(link.output().readableBytes()).isZero();
    }

    @Test
    void eventualReadOfTheApiUsesLocalRolesWithoutALeader() {
        assertThat(logInWithoutALeader(true, "eventual")).succeedsWithin(Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @CsvSource({"false, eventual", "true, node"})
    void otherLoginsAreRefusedWithoutALeader(boolean readOnly, String consistency) {
        CompletableFuture<Boolean> localQuery = logInWithoutALeader(readOnly, consistency);

        assertThatThrownBy(handshake::advance).hasMessageContaining("no leader is available to check the login");
        assertThat(localQuery).isNotDone();
    }

    /** Starts a login of the API. The result completes if the proxy queries this node's engine. */
    private CompletableFuture<Boolean> logInWithoutALeader(boolean readOnly, String consistency) {
        CompletableFuture<Boolean> localQuery = new CompletableFuture<>();
        host.writable = false;
        host.onQuery = () -> {
            localQuery.complete(true);
            try {
                new CountDownLatch(1).await(); // The channel is not thread-safe, so the query ends after the test.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
        Duration hour = Duration.ofHours(1);
        config = config.toBuilder()
                .timeouts(new ProxyConfig.Timeouts(hour, hour, hour, hour, hour, Duration.ZERO, hour))
                .build();
        Map<String, String> parameters = new HashMap<>(node.api().attributes("192.0.2.2", readOnly));
        parameters.put("shareddb.consistency", consistency);
        logIn("app", parameters);
        channel.runPendingTasks();
        return localQuery;
    }

    private final class RecordingListener implements Handshake.Listener {
        @Override
        public void onCancelRequest(StartupPacket.CancelRequest key) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void onControlConnection() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void onLogin(Principal principal) {
            logins.add(principal);
        }
    }
}

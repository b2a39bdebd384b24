package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.testing.Tags;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests misbehaving clients. The proxy sends an error where the protocol allows one, disconnects the client, and leaves
 * other sessions unaffected.
 */
@SuppressWarnings("NullAway.Init") // Initialized by start().
@Tag(Tags.CI)
class BadInputIT {
    @TempDir
    static Path directory;

    private static ProxyEngine engine;
    private static TestProxy proxy;
    private static Connection bystander;

    @BeforeAll
    static void start() throws Exception {
        engine = ProxyEngine.started(directory);
        proxy = TestProxy.startLeader(
                engine,
                ProxyConfigs.withMaxPayloadBytes(
                        ProxyConfigs.withInactivityTimeouts(
                                ProxyConfigs.withTimeouts(
                                        TestProxy.config(), Duration.ofSeconds(3), Duration.ofMinutes(10)),
                                TestProxy.config().timeouts().slowReader(),
                                Duration.ofSeconds(1)),
                        32 << 20));
        bystander = proxy.connect();
    }

    @AfterAll
    static void stop() throws Exception {
        try {
            assertThat(ProxyEngine.queryValue(bystander, "SELECT 1")).isEqualTo("1");
            bystander.close();
            TestProxy.eventually(() -> proxy.proxy.sessionCount() == 0);
            TestProxy.eventually(() -> engine.clientCount() == 0);
        } finally {
            proxy.close();
            engine.close();
        }
    }

    @Test
    void garbageLoginNeverReachesTheEngine() throws Exception {
        Random random = new Random(7);
        for (int i = 0; i < 50; i++) {
            try (RawClient client = new RawClient(proxy.port())) {
                byte[] garbage = new byte[1 + random.nextInt(500)];
                random.nextBytes(garbage);
                client.readPacket();
                client.write(garbage);
                client.socket.shutdownOutput();
                while (client.readPacket() != null) {
                    // Discards any error packet.
                }
            }
        }
        assertThat(engine.clientCount()).isLessThanOrEqualTo(1); // Only the bystander has reached the engine.
    }

    @Test
    void incompleteLoginTimesOut() throws Exception {
        try (RawClient client = new RawClient(proxy.port())) {
            client.readPacket();
            client.write(new byte[] {40, 0});
            client.expectError(1159);
            client.expectDisconnect();
        }
    }

    @Test
    void wrongSequenceNumberClosesTheConnection() throws Exception {
        try (RawClient client = RawClient.loggedIn(proxy.port())) {
            client.send(3, new byte[] {CommandCode.PING});
            client.expectError(1156);
            client.expectDisconnect();
        }
    }

    @Test
    void emptyCommandClosesTheConnection() throws Exception {
        try (RawClient client = RawClient.loggedIn(proxy.port())) {
            client.send(0, new byte[0]);
            client.expectError(1835);
            client.expectDisconnect();
        }
    }

    @Test
    void unknownAndRefusedCommandsLeaveTheConnectionUsable() throws Exception {
        try (RawClient client = RawClient.loggedIn(proxy.port())) {
            for (int command : new int[] {0x50, 0xee, 0xfe}) {
                client.send(0, new byte[] {(byte) command});
                client.expectError(1047);
            }
            for (int command :
                    new int[] {CommandCode.BINLOG_DUMP, CommandCode.BINLOG_DUMP_GTID, CommandCode.REGISTER_REPLICA}) {
                client.send(0, new byte[] {(byte) command, 0, 0, 0});
                client.expectError(1835);
            }
            for (int command : new int[] {CommandCode.TABLE_DUMP, CommandCode.SHUTDOWN, CommandCode.DEBUG}) {
                client.send(0, new byte[] {(byte) command, 0, 0, 0});
                client.expectError(1235);
            }
            client.send(0, new byte[] {CommandCode.PING});
            assertThat(client.expectPacket()).startsWith(0);
        }
    }

    @Test
    void oversizedCommandIsRejectedBeforeItsBodyArrives() throws Exception {
        try (RawClient client = RawClient.loggedIn(proxy.port())) {
            byte[] part = new byte[0xffffff];
            part[0] = CommandCode.QUERY;
            Arrays.fill(part, 1, part.length, (byte) ' ');
            client.send(0, part);
            client.send(1, part);
            client.write(new byte[] {-1, -1, -1, 2});
            byte[] last = client.readPacket();
            assertThat(last == null || (last[0] & 0xff) == ErrPacket.HEADER).isTrue();
        }
    }

    @Test
    void truncatedCommandsAreTolerated() throws Exception {
        for (int command = 0; command < 256; command++) {
            if (command == CommandCode.QUIT) {
                continue;
            }
            try (RawClient client = RawClient.loggedIn(proxy.port())) {
                client.socket.setSoTimeout(300);
                client.send(0, new byte[] {(byte) command});
                try {
                    client.readPacket();
                } catch (SocketTimeoutException e) {
                    // Some commands have no response.
                }
            }
        }
    }

    @Test
    void truncatedChangeUserClosesTheConnection() throws Exception {
        try (RawClient client = RawClient.loggedIn(proxy.port())) {
            client.send(0, new byte[] {CommandCode.CHANGE_USER, 'r'});
            client.expectError(1835);
            client.expectDisconnect();
        }
    }

    @Test
    void disconnectInTheMiddleOfACommandLeaksNoBackend() throws Exception {
        try (RawClient client = RawClient.loggedIn(proxy.port())) {
            client.write(new byte[] {50, 0, 0, 0, CommandCode.QUERY, 'S', 'E'});
        }
        TestProxy.eventually(() -> engine.clientCount() <= 1); // Only the bystander's backend may remain.
    }

    @Test
    void garbageInALongCommandClosesTheConnection() throws Exception {
        try (RawClient client = RawClient.loggedIn(proxy.port())) {
            byte[] part = new byte[0xffffff];
            part[0] = CommandCode.QUERY;
            client.send(0, part);
            client.write(new byte[] {1, 0, 0, 77, 1});
            client.expectError(1835);
            client.expectDisconnect();
        }
    }

    @Test
    void pipelinedCommandsAreAnsweredInOrder() throws Exception {
        try (RawClient client = RawClient.loggedIn(proxy.port())) {
            var commands = Unpooled.buffer();
            for (int i = 0; i < 2000; i++) {
                commands.writeMediumLE(1).writeByte(0).writeByte(CommandCode.PING);
            }
            client.write(ByteBufUtil.getBytes(commands));
            for (int i = 0; i < 2000; i++) {
                assertThat(client.expectPacket()).startsWith(0);
            }
        }
    }

    @Test
    void allowListAndConnectionLimitAreEnforced() throws Exception {
        try (TestProxy strict = new TestProxy(ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse("10.0.0.0/8")))) {
            strict.cluster.engine(engine.localEngine());
            strict.cluster.becomeLeader(1);
            assertThat(loginError(strict)).isEqualTo(1130);
        }
        try (TestProxy small = new TestProxy(ProxyConfigs.withMaxConnections(TestProxy.config(), 2))) {
            small.cluster.engine(engine.localEngine());
            small.cluster.becomeLeader(1);
            try (Connection one = small.connect();
                    Connection two = small.connect()) {
                assertThat(loginError(small)).isEqualTo(1040);
                assertThat(one.isValid(1) && two.isValid(1)).isTrue();
            }
            TestProxy.eventually(() -> small.proxy.sessionCount() == 0);
            small.connect().close();
        }
    }

    private static int loginError(TestProxy target) {
        try (Connection connection = DriverManager.getConnection(
                "jdbc:mysql://127.0.0.1:" + target.port() + "/?sslMode=DISABLED",
                ProxyEngine.CLIENT.user(),
                ProxyEngine.CLIENT.password())) {
            return connection.isValid(1) ? 0 : -1;
        } catch (SQLException e) {
            return e.getErrorCode();
        }
    }

    @Test
    void aThousandConnectionsLeakNoResources() throws Exception {
        int threadsBefore = Thread.activeCount();
        for (int round = 0; round < 20; round++) {
            List<AutoCloseable> clients = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                Connection connection = proxy.connect();
                clients.add(connection);
                ProxyEngine.queryValue(connection, "SELECT " + i);
            }
            for (int i = 0; i < 45; i++) {
                RawClient client = RawClient.loggedIn(proxy.port());
                clients.add(client);
                client.send(0, "\u0003SELECT 1".getBytes(StandardCharsets.US_ASCII));
                assertThat(client.expectPacket()).isNotEmpty();
            }
            for (AutoCloseable client : clients) {
                client.close();
            }
        }
        TestProxy.eventually(() -> engine.clientCount() <= 1 && proxy.proxy.sessionCount() == 1);
        assertThat(Thread.activeCount()).isLessThanOrEqualTo(threadsBefore + 2);
    }

    @Test
    void idleClientIsDisconnected() throws Exception {
        try (TestProxy shortTimeoutProxy = new TestProxy(
                ProxyConfigs.withTimeouts(TestProxy.config(), Duration.ofSeconds(5), Duration.ofMillis(300)))) {
            shortTimeoutProxy.cluster.engine(engine.localEngine());
            shortTimeoutProxy.cluster.becomeLeader(1);
            try (Connection idle = shortTimeoutProxy.connect()) {
                TestProxy.eventually(() -> shortTimeoutProxy.proxy.sessionCount() == 0);
                assertThat(idle.isValid(1)).isFalse();
            }
        }
    }

    @Test
    void malformedPipelinedCommandGetsAnError() throws Exception {
        try (RawClient client = RawClient.loggedIn(proxy.port())) {
            client.write(new byte[] {
                5, 0, 0, 0, CommandCode.QUERY, 'D', 'O', ' ', '1', 2, 0, 0, 0, CommandCode.CHANGE_USER, 'x'
            });
            assertThat(client.expectPacket()).startsWith(0);
            client.expectError(1835);
            client.expectDisconnect();
        }
    }
}

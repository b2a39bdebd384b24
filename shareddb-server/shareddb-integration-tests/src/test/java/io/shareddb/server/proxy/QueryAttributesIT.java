package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.JdbcStatement;
import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.command.QueryAttributes;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.testing.Tags;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests query attributes: named values that MySQL clients send with a statement. MariaDB does not support them.
 *
 * <p>The two engines do not replicate, so table {@code w} shows which engine responded.
 */
@SuppressWarnings("NullAway.Init") // Initialized by start().
@Tag(Tags.CI)
class QueryAttributesIT {
    private static final Capabilities CAPABILITIES =
            Capabilities.of(Capability.LONG_PASSWORD, Capability.DEPRECATE_EOF, Capability.QUERY_ATTRIBUTES);

    @TempDir
    static Path directory;

    private static TwoNodes nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = TwoNodes.start(directory, TestProxy.config());
        nodes.executeOnBothEngines("CREATE TABLE test.w (name TEXT)", "CREATE TABLE test.t (a TEXT)");
        for (ProxyEngine engine : List.of(nodes.leaderEngine, nodes.followerEngine)) {
            engine.execute(
                    "SET sql_log_bin = 0",
                    "INSERT INTO test.w VALUES ('" + (engine == nodes.leaderEngine ? "leader" : "follower") + "')");
            if (EngineUnderTest.isMySql()) {
                engine.execute("INSTALL COMPONENT 'file://component_query_attributes'");
            }
        }
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static void setAttribute(Statement statement, String name, Object value) throws SQLException {
        statement.unwrap(JdbcStatement.class).clearAttributes();
        statement.unwrap(JdbcStatement.class).setAttribute("first", 7);
        statement.unwrap(JdbcStatement.class).setAttribute(name, value);
    }

    private static String queryValue(Statement statement, String sql) throws SQLException {
        try (ResultSet result = statement.executeQuery(sql)) {
            assertThat(result.next()).isTrue();
            return result.getString(1);
        }
    }

    private static String queryValue(PreparedStatement statement) throws SQLException {
        try (ResultSet result = statement.executeQuery()) {
            assertThat(result.next()).isTrue();
            return result.getString(1);
        }
    }

    @Test
    void attributesAreOfferedOnlyIfTheEngineSupportsThem() throws Exception {
        for (TestProxy proxy : nodes.proxies()) {
            try (RawClient client = RawClient.connect(proxy.port(), CAPABILITIES, Map.of())) {
                assertThat(client.sendsAttributes()).isNotEqualTo(nodes.leaderEngine.isMariaDb());
                assertThat(client.query("SELECT 1")).hasSize(4);
            }
        }
    }

    @Test
    @Tag(Tags.MYSQL)
    void attributesReachTheExecutingEngine() throws Exception {
        String sql = "SELECT CONCAT(name, ' ', mysql_query_attribute_string('trace')) FROM w";
        for (TestProxy proxy : nodes.proxies()) {
            String nodeName = proxy == nodes.leader ? "leader" : "follower";
            try (Connection connection = proxy.connect();
                    Statement statement = connection.createStatement()) {
                setAttribute(statement, "trace", "INSERT 'ä'");
                assertThat(queryValue(statement, sql)).isEqualTo(nodeName + " INSERT 'ä'");
                connection.setAutoCommit(false);
                setAttribute(statement, "trace", "another");
                assertThat(queryValue(statement, sql)).isEqualTo("leader another");
                connection.rollback();
                connection.setAutoCommit(true);
                setAttribute(statement, "trace", "x");
                statement.executeUpdate("INSERT INTO t VALUES (mysql_query_attribute_string('trace'))");
                statement.execute("SET time_zone = '+03:00'");
                assertThat(queryValue(statement, "SELECT @@time_zone")).isEqualTo("+03:00");
            }
        }
        assertThat(nodes.leaderEngine.queryValue("SELECT GROUP_CONCAT(a) FROM test.t"))
                .isEqualTo("x,x");
    }

    @Test
    @Tag(Tags.MYSQL)
    void attributesReachPreparedStatementsOnEitherBackend() throws Exception {
        for (TestProxy proxy : nodes.proxies()) {
            String nodeName = proxy == nodes.leader ? "leader" : "follower";
            try (Connection connection = proxy.connect("&useServerPrepStmts=true");
                    PreparedStatement read = connection.prepareStatement(
                            "SELECT CONCAT(name, ?, mysql_query_attribute_string('trace')) FROM w");
                    PreparedStatement withoutParameters = connection.prepareStatement(
                            "SELECT CONCAT_WS(',', name, mysql_query_attribute_string('trace')) FROM w")) {
                assertThat(queryValue(withoutParameters)).isEqualTo(nodeName);
                setAttribute(withoutParameters, "trace", "a");
                assertThat(queryValue(withoutParameters)).isEqualTo(nodeName + ",a");
                read.setString(1, "-");
                setAttribute(read, "trace", "b");
                assertThat(queryValue(read)).isEqualTo(nodeName + "-b");
                read.setString(1, "+"); // The driver does not send the parameter types again.
                assertThat(queryValue(read)).isEqualTo(nodeName + "+b");
                connection.setAutoCommit(false);
                assertThat(queryValue(read)).isEqualTo("leader+b");
                assertThat(queryValue(withoutParameters)).isEqualTo("leader,a");
                connection.rollback();
                connection.setAutoCommit(true);
                setAttribute(read, "trace", 5L);
                assertThat(queryValue(read)).isEqualTo(nodeName + "+5");
            }
        }
    }

    @Test
    @Tag(Tags.MYSQL)
    void attributesAreSkippedWhenClassifyingStatements() throws Exception {
        QueryAttributes attributes = new QueryAttributes(List.of(
                new QueryAttributes.QueryAttribute(
                        "a", ColumnType.VAR_STRING, Bytes.hex("04").concat(Bytes.utf8("SET "))),
                new QueryAttributes.QueryAttribute("b", ColumnType.LONGLONG, null)));
        for (TestProxy proxy : nodes.proxies()) {
            try (RawClient client = RawClient.connect(proxy.port(), CAPABILITIES, Map.of())) {
                assertThat(text(client.query("SELECT @@shareddb_consistency", attributes)))
                        .contains("node");
                ErrPacket refused = ErrPacket.read(
                        client.query("SET sql_log_bin = 0", attributes).get(0).buffer());
                assertThat(refused.number()).isEqualTo(1235);
                ErrPacket interrupted = ErrPacket.read(client.query("KILL QUERY CONNECTION_ID()", attributes)
                        .get(0)
                        .buffer());
                assertThat(interrupted.number()).isEqualTo(1317);
                assertThat(text(client.query("SELECT name FROM w", attributes)))
                        .contains(proxy == nodes.leader ? "leader" : "follower");
                ErrPacket malformed = ErrPacket.read(client.request(CommandCode.QUERY, "\u0001\u0001SELECT 1")
                        .get(0)
                        .buffer());
                assertThat(malformed.number()).isEqualTo(1835);
            }
        }
    }

    private static String text(List<RawClient.ReceivedPacket> response) {
        StringBuilder text = new StringBuilder();
        response.forEach(packet -> text.append(packet.buffer().toString(StandardCharsets.ISO_8859_1)));
        return text.toString();
    }

    @Test
    @Tag(Tags.MYSQL)
    void longStatementsKeepTheirAttributes() throws Exception {
        String large = "x".repeat(3 << 20);
        for (TestProxy proxy : nodes.proxies()) {
            for (String options : new String[] {"", "&useServerPrepStmts=true"}) {
                try (Connection connection = proxy.connect(options);
                        PreparedStatement read = connection.prepareStatement(
                                "SELECT CONCAT(LENGTH(?), mysql_query_attribute_string('trace'))")) {
                    read.setString(1, large);
                    setAttribute(read, "trace", "!");
                    assertThat(queryValue(read)).isEqualTo(large.length() + "!");
                }
            }
        }
    }
}

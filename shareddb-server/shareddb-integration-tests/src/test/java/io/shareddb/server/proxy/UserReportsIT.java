package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.MysqlConnection;
import com.mysql.cj.protocol.ServerSessionStateController.SessionStateChange;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the cases of {@code user-reports.txt} through the leader and through a follower, and compares the engines. */
@OnEmbeddedCluster
@Tag(Tags.MARIADB)
class UserReportsIT {
    private static final String CONNECT = "connect";

    private static TestCluster cluster;

    @BeforeAll
    static void startCluster(TestCluster shared) {
        cluster = shared;
    }

    static Stream<Named<List<String>>> cases() throws IOException {
        try (InputStream file = UserReportsIT.class.getResourceAsStream("/user-reports.txt")) {
            String text = new String(file.readAllBytes(), StandardCharsets.UTF_8).replace("\n  ", " ");
            return Stream.of(text.split("\n\n", -1))
                    .skip(1)
                    .map(block -> block.lines().toList())
                    .map(lines -> Named.of(lines.get(0).substring("# ".length()), lines.subList(1, lines.size())));
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void everyNodeRespondsLikeAStandaloneServer(List<String> lines) throws Exception {
        for (int port :
                List.of(cluster.leader().clientPort(), cluster.follower().clientPort())) {
            try (Connection connection = connect(port, "", "")) {
                assertThat(execute(connection, "CREATE OR REPLACE DATABASE c")).isEmpty();
            }
            runCase(port, lines);
            cluster.assertEnginesEqual();
        }
    }

    @Test
    void okPacketsIncludeTheSequenceNumberOnlyOnRequest() throws Exception {
        for (int port : ports()) {
            try (Connection connection = connect(port, "", "&trackSessionState=true")) {
                assertThat(sessionStateChanges(connection, "CREATE OR REPLACE DATABASE tracked"))
                        .doesNotContain("shareddb_seq");
                assertThat(sessionStateChanges(connection, "SET @a = 1")).isEmpty();

                assertThat(execute(connection, "SET @@shareddb_track_seq = ON")).isEmpty();
                assertThat(sessionStateChanges(connection, "DROP DATABASE tracked"))
                        .contains("shareddb_seq");
            }
        }
    }

    private static List<String> sessionStateChanges(Connection connection, String sql) throws SQLException {
        assertThat(execute(connection, sql)).isEmpty();
        return connection
                .unwrap(MysqlConnection.class)
                .getServerSessionStateController()
                .getSessionStateChanges()
                .getSessionStateChangesList()
                .stream()
                .map(SessionStateChange::getValues)
                .flatMap(List::stream)
                .toList();
    }

    private static void runCase(int port, List<String> lines) throws SQLException {
        Connection connection = connect(port, "c", "");
        try {
            for (String line : lines) {
                if (line.startsWith(CONNECT)) {
                    connection.close();
                    connection =
                            connect(port, "c", line.substring(CONNECT.length()).strip());
                } else {
                    String[] parts = line.split(" => ", -1);
                    assertThat(execute(connection, parts[0]))
                            .as("%s at port %d", parts[0], port)
                            .isEqualTo(parts.length > 1 ? parts[1] : "");
                }
            }
        } finally {
            connection.close();
        }
    }

    private static Connection connect(int port, String database, String options) throws SQLException {
        return TestProxy.connectTo(port, database, ProxyEngine.CLIENT, "&allowMultiQueries=true" + options);
    }

    /** Executes {@code sql} and returns the values of the first result separated by spaces, or the error number. */
    private static String execute(Connection connection, String sql) {
        List<String> values = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null;
            while (rows != null && rows.next()) {
                for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                    values.add(String.valueOf(rows.getString(column)));
                }
            }
            return String.join(" ", values);
        } catch (SQLException e) {
            return "error " + e.getErrorCode();
        }
    }

    private static List<Integer> ports() {
        return cluster.nodes().stream().map(TestNode::clientPort).toList();
    }
}

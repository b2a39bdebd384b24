package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.config.Consistency;
import io.shareddb.server.proxy.RawClient.ReceivedPacket;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the diagnostics area of a session with that of a plain engine, after commands that the proxy answers itself
 * or sends to different backends. The proxy may say that it cannot answer, but it must not answer differently.
 */
@Tag(Tags.CI)
class DiagnosticsIT {
    private static final String INIT_DB = "COM_INIT_DB";
    private static final String PING = "COM_PING";
    private static final String PREPARE = "COM_STMT_PREPARE ";
    private static final String KILL_UNKNOWN = "KILL 4000000000";
    private static final String KILL_IDLE_QUERY = "KILL QUERY ";
    private static final String SHOW_WARNINGS = "SHOW WARNINGS";
    private static final String LOCAL_WARNING = "SELECT id / 0 FROM t";
    private static final String LEADER_WARNING = "UPDATE IGNORE t SET n = '1x'";
    private static final String CALL = "CALL p()";
    private static final int MAX_REPORTED_DIFFERENCES = 25;

    private static final List<String> FIRST = List.of("", LOCAL_WARNING, LEADER_WARNING);
    private static final List<String> SECOND =
            List.of("", KILL_UNKNOWN, KILL_IDLE_QUERY, PING, SHOW_WARNINGS, "SELECT id FROM t", "UPDATE t SET n = 1");
    private static final List<String> THIRD = List.of(
            "",
            "SELECT 1",
            "SELECT CAST('1x' AS SIGNED)",
            "SELECT id FROM t",
            "SET @a = 1",
            "SET @a = (SELECT id FROM t)",
            "SET time_zone = '+01:00'",
            "BEGIN",
            "SELECT LAST_INSERT_ID() FROM DUAL",
            "SHOW SESSION STATUS LIKE 'Uptime'",
            "SHOW FULL TABLES",
            CALL,
            "USE test",
            INIT_DB,
            PREPARE + "SELECT 1",
            PREPARE + "SELECT id FROM t");
    private static final List<String> QUESTIONS =
            List.of(SHOW_WARNINGS, "SHOW ERRORS", "SELECT @@warning_count", "SELECT ROW_COUNT()");

    @TempDir
    Path directory;

    @Test
    void diagnosticsDescribeTheSameStatementAsOnAnEngine() throws Exception {
        List<String> differences = new ArrayList<>();
        try (ProxyEngine engine = ProxyEngine.started(directory);
                TestProxy leader = TestProxy.startLeader(engine, TestProxy.config());
                TestProxy follower = TestProxy.startFollower(
                        leader,
                        engine,
                        TestProxy.config().toBuilder()
                                .consistency(Consistency.EVENTUAL)
                                .build());
                Clients onEngine = Clients.connect(engine.port());
                Clients onLeader = Clients.connect(leader.port());
                Clients onFollower = Clients.connect(follower.port())) {
            engine.execute("CREATE TABLE test.t (id INT PRIMARY KEY, n INT)", "INSERT INTO test.t VALUES (1, 1)");
            engine.execute("CREATE PROCEDURE test.p() DO 1");
            for (List<String> commands : sequences()) {
                String expected = onEngine.lastResponse(commands);
                for (Clients clients : List.of(onLeader, onFollower)) {
                    String actual = clients.lastResponse(commands);
                    boolean viaFollower = clients.equals(onFollower);
                    if (!actual.equals(expected) && !isPermittedRefusal(commands, actual, viaFollower)) {
                        differences.add("%s on the %s: %s instead of %s"
                                .formatted(commands, viaFollower ? "follower" : "leader", actual, expected));
                    }
                }
            }
        }
        assertThat(differences.stream().limit(MAX_REPORTED_DIFFERENCES).toList())
                .as("%d differences", differences.size())
                .isEmpty();
    }

    /**
     * {@code SHOW WARNINGS} may miss the warnings of a local read if a later command needs the leader. It may also miss
     * the proxy's own error after a further command.
     */
    private static boolean isPermittedRefusal(List<String> commands, String response, boolean follower) {
        boolean mayBeLost = (follower && commands.contains(LOCAL_WARNING))
                || (commands.contains(KILL_UNKNOWN) && !commands.get(2).isEmpty());
        return commands.get(commands.size() - 1).equals(SHOW_WARNINGS)
                ? mayBeLost && response.contains("no longer available")
                : response.equals("error 1235");
    }

    private static List<List<String>> sequences() {
        List<List<String>> sequences = new ArrayList<>();
        for (String first : FIRST) {
            for (String second : SECOND) {
                for (String third : THIRD) {
                    QUESTIONS.forEach(question -> sequences.add(List.of(first, second, third, question)));
                }
            }
        }
        return sequences;
    }

    /** A session on one server, and an idle one that {@code KILL QUERY} can name. */
    private record Clients(RawClient client, RawClient idle) implements AutoCloseable {
        static Clients connect(int port) throws IOException {
            return new Clients(
                    RawClient.connect(port, Capabilities.NONE, Map.of()),
                    RawClient.connect(port, Capabilities.NONE, Map.of()));
        }

        /** Resets the session, sends the commands, and returns the rows or the error number of the last response. */
        String lastResponse(List<String> commands) throws IOException {
            List<ReceivedPacket> response = client.request(CommandCode.RESET_CONNECTION, "");
            for (String command : commands) {
                response = command.isEmpty() ? response : send(command);
            }
            if (ErrPacket.matches(response.get(0).buffer())) {
                return "error " + ErrPacket.read(response.get(0).buffer()).number();
            }
            int columns = response.get(0).body().unsignedByteAt(0);
            return response.subList(columns + 2, response.size() - 1).stream()
                    .map(row ->
                            row.buffer().toString(StandardCharsets.ISO_8859_1).replaceAll("\\p{Cntrl}", " "))
                    .toList()
                    .toString();
        }

        private List<ReceivedPacket> send(String command) throws IOException {
            if (command.startsWith(PREPARE)) {
                return client.request(CommandCode.STMT_PREPARE, command.substring(PREPARE.length()));
            }
            return switch (command) {
                case KILL_IDLE_QUERY -> client.query(command + idle.id());
                case INIT_DB -> client.request(CommandCode.INIT_DB, "test");
                case PING -> client.request(CommandCode.PING, "");
                default -> client.query(command);
            };
        }

        @Override
        public void close() throws IOException {
            client.close();
            idle.close();
        }
    }
}

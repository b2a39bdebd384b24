package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.junit.internal.Poll;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import io.shareddb.proxy.postgresql.session.StateKind;
import io.shareddb.server.sessions.Claim;
import io.shareddb.server.sessions.SessionFamily;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The PostgreSQL part of the search for silent differences. Each sandbox is a schema. Thread-safe. */
final class PostgresSessionFamily implements SessionFamily {
    private static final String USER = "searcher";
    private static final String ADMIN = "postgres";
    private static final String PASSWORD = " PASSWORD '" + TestCluster.DEFAULT_PASSWORD + "'";
    // The client adds these lines to an answer whose SQLSTATE alone does not show the claim.
    private static final String ENDED = "the session's state is lost";
    private static final String REFUSED = "the savepoint is lost";

    private final int plainPort = FreePorts.allocate(1);
    private final PlainServer plain;

    PostgresSessionFamily(int major, Path directory) throws IOException, SQLException {
        plain = new PlainServer(major, directory, "127.0.0.1", plainPort);
        try (Connection connection = plain.connect("dba")) {
            connection.createStatement().execute("CREATE USER " + ADMIN + " SUPERUSER" + PASSWORD);
        }
    }

    @Override
    public Set<String> stateKinds() {
        return Stream.of(StateKind.values()).map(StateKind::name).collect(Collectors.toSet());
    }

    @Override
    public boolean mayEndInSwitchover(String kind) {
        return StateKind.valueOf(kind).pins();
    }

    @Override
    public List<String> templates() throws IOException {
        return resource("postgresql.sql").lines().toList();
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = PostgresSessionFamily.class.getResourceAsStream("/sessions/" + name)) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Override
    public int plainPort() {
        return plainPort;
    }

    @Override
    public void create(int port, List<String> sandboxes) throws IOException {
        try (WireClient admin = logIn(port, Map.of("user", ADMIN))) {
            admin.succeed(
                    "CREATE ROLE colleague",
                    "CREATE USER " + USER + PASSWORD + " IN ROLE colleague",
                    "GRANT colleague, " + USER + " TO " + ADMIN,
                    "CREATE DATABASE sandboxes OWNER colleague");
        }
        for (String sandbox : sandboxes) {
            try (WireClient client = connect(port, sandbox, false)) {
                client.succeed(
                        "SET ROLE colleague; CREATE SCHEMA " + sandbox + ";" + resource("postgresql-sandbox.sql"));
            }
        }
    }

    @Override
    public void reset(int port, String sandbox) throws IOException {
        try (WireClient client = connect(port, sandbox, false)) {
            client.succeed("DELETE FROM t; DELETE FROM keyed; DELETE FROM staging;"
                    + " INSERT INTO staging VALUES (7); INSERT INTO t VALUES (0, 'first')");
        }
    }

    @Override
    public List<String> contents(int port, String sandbox) throws IOException {
        try (WireClient client = connect(port, sandbox, false)) {
            return client.query("SELECT * FROM t ORDER BY n, v COLLATE \"C\"; SELECT n FROM keyed ORDER BY n");
        }
    }

    @Override
    public Client open(int port, String sandbox, boolean replay) throws IOException {
        return new ScriptClient(connect(port, sandbox, replay));
    }

    private static WireClient connect(int port, String sandbox, boolean replay) throws IOException {
        return logIn(
                port,
                Map.of(
                        "user",
                        USER,
                        "database",
                        "sandboxes",
                        "client_encoding",
                        "UTF8",
                        "search_path",
                        sandbox,
                        "shareddb.transaction_replay",
                        replay ? "on" : "off"));
    }

    private static WireClient logIn(int port, Map<String, String> parameters) throws IOException {
        WireClient client = new WireClient(port);
        assertThat(client.logIn(parameters, TestCluster.DEFAULT_PASSWORD)).endsWith("ready I");
        return client;
    }

    @Override
    public void closeEngineConnections(TestNode node) throws SQLException {
        try (Connection engine = node.connectEngine("postgres");
                Statement statement = engine.createStatement()) {
            String terminate = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '" + USER + "'";
            Poll.until(
                    "the sessions have ended",
                    Duration.ofMinutes(1),
                    () -> !statement.executeQuery(terminate).next());
        }
    }

    @Override
    public Claim claimOf(List<String> answer) {
        if (answer.contains(ENDED)) {
            return Claim.ENDED;
        }
        if (answer.stream().anyMatch(line -> line.matches("FATAL .*|closed|ERROR 08007"))) {
            return Claim.UNKNOWN;
        }
        if (answer.contains("ERROR 40001")) {
            return Claim.ROLLED_BACK;
        }
        return answer.contains(REFUSED) || answer.contains("ERROR 55000") ? Claim.REFUSED : Claim.ANSWERED;
    }

    @Override
    public void close() {
        plain.close();
    }

    private static final class ScriptClient implements Client {
        private final WireClient wire;
        private final Map<String, String> parameters = new HashMap<>();
        private boolean seeded;

        ScriptClient(WireClient wire) {
            this.wire = wire;
        }

        @Override
        public List<String> run(String text, boolean prepared) throws IOException {
            List<String> answer;
            try {
                answer = new ArrayList<>(send(text, prepared));
            } catch (SocketException e) {
                return List.of("closed");
            }
            // A client depends on the values of the parameters, but not on the moment at which they are reported.
            for (String line : List.copyOf(answer)) {
                if (line.matches("\\w+=.*")) {
                    parameters.put(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
                    answer.remove(line);
                }
            }
            // In an aborted transaction, an engine reports a missing portal first, and a node reports the abort first.
            if (text.startsWith("\\fetch")) {
                answer.replaceAll(line -> line.equals("ERROR 34000") ? "ERROR 25P02" : line);
            }
            seeded |= text.contains("setseed") && answer.contains("SELECT 1");
            if (wire.lastMessage().equals(ProxyErrors.STATE_LOST.message())) {
                answer.add(ENDED);
            } else if (text.matches("ROLLBACK TO .*|COMMIT AND CHAIN") && answer.contains("ready E")) {
                answer.add(REFUSED);
            }
            return answer;
        }

        private List<String> send(String text, boolean prepared) throws IOException {
            String[] words = text.split(" ", 3);
            return switch (words[0]) {
                case "\\parse" -> wire.parse(words[1], words[2]).sync();
                case "\\run" -> wire.run(words[1]).sync();
                case "\\bind" -> wire.parse("", words[2]).bind(words[1], "").sync();
                case "\\fetch" -> wire.execute(words[1], 2).sync();
                case "\\close" -> {
                    wire.message('C').int8('S').string(words[1]).end();
                    yield wire.sync();
                }
                case "\\parameter" -> List.of(parameters.getOrDefault(words[1], ""));
                case "\\random" -> seeded ? wire.query("SELECT random()") : List.of();
                default -> prepared ? wire.parse("", text).run("").sync() : wire.query(text);
            };
        }

        @Override
        public void imitate(String text, Claim claim, List<String> answer) throws IOException {
            run("ROLLBACK", false);
            if ((text.startsWith("\\parse") && answer.contains("1")) || answer.contains("3")) {
                run(text, false); // The client has the acknowledgement, which a rollback does not undo.
            }
            if (answer.contains("ready E")) {
                run("BEGIN; SELECT 1 / 0", false);
            }
        }

        @Override
        public void close() throws IOException {
            wire.close();
        }
    }
}

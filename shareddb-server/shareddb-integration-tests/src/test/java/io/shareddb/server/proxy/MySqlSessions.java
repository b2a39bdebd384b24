package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.Credentials;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.command.Command;
import io.shareddb.protocol.command.SqlText;
import io.shareddb.protocol.command.StatementCommand;
import io.shareddb.protocol.handshake.ClientLoginConfig;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.server.proxy.ResponseComparison.Mode;
import io.shareddb.server.proxy.ResponseRecorder.SqlRequest;
import io.shareddb.server.sessions.Claim;
import io.shareddb.server.sessions.SessionFamily;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The MariaDB and MySQL part of the search for silent differences. Each sandbox is a database. Thread-safe. */
final class MySqlSessions implements SessionFamily {
    private static final String ACCOUNT = "app";
    /** Matches the notice about lost warnings, and a node's own error in the list. */
    private static final Pattern OWN_WARNING =
            Pattern.compile("^ROW .*(no longer available|Shared DB refuses|the leader changed|re-prepared)");

    private static final List<String> SCHEMA = """
            CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, name CHAR(4) UNIQUE, n INT)
            CREATE TABLE facts (id INT PRIMARY KEY, v VARCHAR(30))
            CREATE TABLE line (id INT PRIMARY KEY, order_id INT)
            CREATE TRIGGER link BEFORE INSERT ON line FOR EACH ROW SET NEW.order_id = LAST_INSERT_ID()
            CREATE PROCEDURE run(q TEXT) BEGIN SET @q = q; PREPARE r FROM @q; EXECUTE r; DEALLOCATE PREPARE r; END
            CREATE PROCEDURE add_order(k INT) INSERT INTO orders (id) VALUES (k), (NULL)
            CREATE PROCEDURE fail() BEGIN SET lock_wait_timeout = 77; SIGNAL SQLSTATE '45000'; END
            CREATE PROCEDURE total() SELECT FOUND_ROWS()
            CREATE FUNCTION remember(k INT) RETURNS INT DETERMINISTIC RETURN @kept := k
            CREATE FUNCTION bump() RETURNS INT DETERMINISTIC BEGIN UPDATE orders SET n = n + 1; RETURN 1; END
            CREATE VIEW numbering AS SELECT LAST_INSERT_ID(77) AS id
            CREATE VIEW bumping AS SELECT bump() AS b""".lines().toList();

    private final ProxyEngine plain;

    MySqlSessions(Path directory) throws InterruptedException, SQLException {
        plain = ProxyEngine.started(directory);
    }

    @Override
    public Set<String> stateKinds() {
        return Stream.of(StateKind.values()).map(StateKind::name).collect(Collectors.toSet());
    }

    @Override
    public boolean mayEndInSwitchover(String name) {
        StateKind kind = StateKind.valueOf(name);
        return switch (kind.fate()) {
            case CARRIED_OVER, USE_IS_REFUSED -> false;
            case ROLLS_BACK -> kind != StateKind.TRANSACTION;
            case USE_ENDS_SESSION -> kind != StateKind.INSERT_ID;
            case ENDS_SESSION -> true;
        };
    }

    /** MariaDB reports the end of {@code SET STATEMENT} with a later response, where a procedure could be the cause. */
    @Override
    public boolean mayAppearToHoldState(List<String> steps) {
        return steps.stream()
                .dropWhile(step -> !step.startsWith("SET STATEMENT"))
                .anyMatch(step -> step.startsWith("CALL"));
    }

    @Override
    public List<String> templates() throws IOException {
        try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream("/sessions/mysql.sql"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .replace("MariaDB: ", plain.isMariaDb() ? "" : "-- ")
                    .lines()
                    .toList();
        }
    }

    @Override
    public int plainPort() {
        return plain.port();
    }

    @Override
    public void create(int port, List<String> sandboxes) throws Exception {
        List<String> statements = new ArrayList<>(List.of(
                "CREATE USER app IDENTIFIED BY 'app'",
                "GRANT ALL ON `sandbox%`.* TO app",
                "GRANT RELOAD ON *.* TO app"));
        for (String sandbox : sandboxes) {
            statements.addAll(List.of("CREATE DATABASE " + sandbox, "USE " + sandbox));
            statements.addAll(SCHEMA);
            statements.add(plain.isMariaDb() ? "CREATE SEQUENCE s NOCACHE" : "DO 0");
        }
        administer(port, statements);
    }

    @Override
    public void reset(int port, String sandbox) throws Exception {
        administer(
                port,
                List.of(
                        "USE " + sandbox,
                        "TRUNCATE orders",
                        plain.isMariaDb() ? "ALTER SEQUENCE s RESTART" : "DO 0",
                        "BEGIN; DELETE FROM facts; DELETE FROM line",
                        "INSERT INTO orders VALUES (1, 'a', 0), (2, 'b', 0); COMMIT"));
    }

    @Override
    public void write(int port, String sandbox) throws Exception {
        administer(port, List.of("INSERT INTO " + sandbox + ".orders VALUES ()"));
    }

    @Override
    public List<String> contents(int port, String sandbox) throws Exception {
        return administer(
                port,
                Stream.of("orders", "facts", "line")
                        .map(table -> "SELECT * FROM " + sandbox + "." + table + " ORDER BY id")
                        .toList());
    }

    /** Runs statements that must succeed, and returns their rows. */
    private List<String> administer(int port, List<String> statements) throws Exception {
        List<String> rows = new ArrayList<>();
        try (ResponseRecorder session = Mode.TEXT.connect(port)) {
            for (String sql : statements) {
                List<String> answer = session.query(sql);
                assertThat(answer).as(sql).last().asString().contains(" ok ");
                answer.stream().filter(line -> line.startsWith("ROW ")).forEach(rows::add);
            }
        }
        return rows;
    }

    /** Logs in one client at a time, because each of MySQL's first logins costs an RSA decryption. */
    @Override
    public synchronized Client open(int port, String sandbox, boolean replay) throws Exception {
        ResponseRecorder session = new ResponseRecorder(
                port,
                new Credentials(ACCOUNT, ACCOUNT),
                ClientLoginConfig.DEFAULT_CAPABILITIES
                        .with(Capability.MULTI_STATEMENTS)
                        .without(Capability.SESSION_TRACK));
        if (replay) {
            assertThat(session.query("SET shareddb_transaction_replay = ON").get(0))
                    .startsWith("OK");
        }
        assertThat(session.query("USE " + sandbox).get(0)).startsWith("OK");
        return new Connected(session);
    }

    @Override
    public void closeEngineConnections(TestNode node) throws SQLException {
        try (Connection engine = node.connectEngine();
                Statement statement = engine.createStatement()) {
            String sessions = "SELECT GROUP_CONCAT(id) FROM information_schema.processlist WHERE user = 'app'";
            String ids = ProxyEngine.queryValue(engine, sessions);
            for (String id : ids.split(",", -1)) {
                try {
                    statement.execute((plain.isMariaDb() ? "KILL SOFT " : "KILL ") + id);
                } catch (SQLException e) {
                    assertThat(e.getMessage()).contains("Unknown thread");
                }
            }
            Poll.until(
                    "the connections have ended",
                    Duration.ofMinutes(1),
                    () -> ProxyEngine.queryValue(engine, sessions + " AND id IN (" + ids + ")")
                            .equals("null"));
        }
    }

    @Override
    public Claim claimOf(List<String> answer) {
        String last = answer.isEmpty() ? "" : answer.get(answer.size() - 1);
        if (last.matches("connection closed|ERROR (1105 08007|\\d+ 70100) .*")) {
            return Claim.UNKNOWN;
        } else if (last.startsWith("ERROR 1053 ")) {
            return Claim.ENDED;
        } else if (last.startsWith("ERROR 1213 ")) {
            return Claim.ROLLED_BACK;
        } else if (last.matches("ERROR (1235 42000 Shared DB refuses|1615) .*")) {
            return Claim.REFUSED;
        } else if (last.contains("engines crashed more than once while executing it")) {
            return Claim.REFUSED; // The search's own faults have interrupted this statement twice.
        }
        return answer.stream().anyMatch(OWN_WARNING.asPredicate()) ? Claim.UNAVAILABLE : Claim.ANSWERED;
    }

    @Override
    public void close() {
        plain.close();
    }

    /** A session with one prepared statement that outlasts a step. */
    private final class Connected implements Client {
        /** One parameter of the type {@code BLOB}, whose value is long data. */
        private static final Bytes LONG_PARAMETER = Bytes.of(new byte[] {0, 1, (byte) 0xfc, 0});

        private final ResponseRecorder session;
        private long statement;
        private boolean hasLongData;
        private boolean opens;
        private boolean hasCursor;
        private boolean mayBeReadOnly;

        Connected(ResponseRecorder session) {
            this.session = session;
        }

        @Override
        public List<String> run(String text, boolean prepared) throws Exception {
            mayBeReadOnly |= text.contains("READ ONLY");
            if (mayBeReadOnly && text.matches("\\\\prepare (INSERT|UPDATE) .*")) {
                // A node prepares outside a lost transaction, so error 1792 would move to the execution.
                statement = 0;
                return List.of();
            }
            String sql = text.contains("{megabyte}") ? text.replace("{megabyte}", "x".repeat(1_100_000)) : text;
            List<String> answer = sql.startsWith("\\")
                    // MySQL repeats the previous statement's warning count in its answer to such a command.
                    ? command(sql.split(" ", 2)).stream()
                            .map(line -> sql.equals("\\execute") ? line : line.replaceFirst(" warnings=\\d+", ""))
                            .toList()
                    : prepared ? session.executePrepared(new SqlRequest(sql, null)) : session.query(sql);
            boolean hidden = prepared || text.matches("\\\\(prepare|option) .*|SHOW WARNINGS");
            if (hidden && answer.size() == 1 && claimOf(answer) == Claim.ROLLED_BACK) {
                return session.query("DO 1"); // Drivers ignore such an error, so the next statement must get it too.
            }
            // Outside a lost transaction, an error can move from the preparation to the execution.
            boolean failed = prepared && answer.get(answer.size() - 1).startsWith("ERROR");
            return answer.stream()
                    .skip(failed ? answer.size() - 1L : 0)
                    .map(line -> line.replaceFirst("(?<=^ERROR 1421).*", "")) // The message has a statement's id.
                    .toList();
        }

        private List<String> command(String[] words) throws Exception {
            return switch (words[0]) {
                case "\\ping" -> session.request(new Command.ComPing());
                case "\\use" -> session.request(new Command.ComInitDb(words[1]));
                case "\\option" -> session.request(new Command.ComSetOption(Integer.parseInt(words[1])));
                case "\\reset" -> {
                    statement = 0;
                    yield session.request(new Command.ComResetConnection());
                }
                case "\\prepare" -> {
                    List<String> answer = session.request(new Command.ComStmtPrepare(SqlText.of(words[1])));
                    statement = session.preparedId();
                    hasLongData = false;
                    hasCursor = false;
                    opens = false;
                    yield answer;
                }
                default -> statement == 0 ? List.of() : useStatement(words);
            };
        }

        private List<String> useStatement(String[] words) throws Exception {
            return switch (words[0]) {
                case "\\data" -> {
                    hasLongData = true;
                    Bytes data = Bytes.of(new byte[Integer.parseInt(words[1])]);
                    session.send(new StatementCommand.ComStmtSendLongData(statement, 0, data));
                    yield List.of();
                }
                case "\\fetch" ->
                    hasCursor ? session.request(new StatementCommand.ComStmtFetch(statement, 1)) : List.of();
                default -> {
                    // MySQL sends no complete answer if a statement that has had a cursor runs without one.
                    opens |= words[0].equals("\\open");
                    List<String> answer = session.request(new StatementCommand.ComStmtExecute(
                            statement, opens ? 1 : 0, 1, hasLongData ? LONG_PARAMETER : Bytes.EMPTY));
                    hasCursor = opens && claimOf(answer) == Claim.ANSWERED;
                    statement = hasLongData ? 0 : statement;
                    yield answer;
                }
            };
        }

        @Override
        public void imitate(String text, Claim claim, List<String> answer) throws Exception {
            if (text.startsWith("\\prepare") || (text.equals("\\execute") && hasLongData)) {
                statement = 0;
            }
            mayBeReadOnly |= text.contains("READ ONLY");
            opens |= text.equals("\\open");
            hasCursor &= !text.equals("\\execute");
            if (claim == Claim.ROLLED_BACK) {
                session.query("ROLLBACK AND NO CHAIN");
            }
            session.query("SIGNAL SQLSTATE '45000'");
        }

        @Override
        public void close() {
            session.close();
        }
    }
}

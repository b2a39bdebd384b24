package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.postgresql.catalog.PostgresCatalog;
import io.shareddb.engine.postgresql.catalog.RowAccess;
import io.shareddb.engine.postgresql.query.PsqlScript;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.PostgresSocket;
import io.shareddb.server.endtoend.ApiClient;
import io.shareddb.server.endtoend.ApiClient.Response;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the objects, settings and texts of a database's owner gain no rights from the node. */
@OnPostgresCluster
@Tag(Tags.RANDOM)
class PostgresPrivilegesIT {
    private final TestCluster cluster;
    private final String database;
    private final String owner;
    private final ApiClient admin;

    PostgresPrivilegesIT(TestCluster cluster, TestDatabase created) {
        this.cluster = cluster;
        this.database = created.name();
        this.owner = database + "_owner";
        this.admin = login(cluster.user(), cluster.password());
    }

    private ApiClient login(String user, String password) {
        return new ApiClient(cluster.follower().adminPort(), ApiClient.basic(user, password));
    }

    private ApiClient token(String scope) throws Exception {
        JsonNode token =
                ok(admin.send("POST", "/v1/tokens", "{'name': '" + database + scope + "', 'scope': '" + scope + "'}"));
        return new ApiClient(admin.port(), "Bearer " + token.path("token").asText());
    }

    /** Runs {@code sql} as the administrator. Each {@code @} stands for the database's name. */
    private void execute(String sql) throws SQLException {
        try (Connection connection = cluster.leader().connect(database)) {
            Jdbc.execute(connection, sql.replace("@", database));
        }
        cluster.awaitApplied();
    }

    private void plant(String sql) throws SQLException {
        execute("CREATE USER @_owner PASSWORD 'x' ROLE CURRENT_USER; ALTER DATABASE @ OWNER TO @_owner;"
                + " SET ROLE @_owner;" + sql);
    }

    private String rows(String table) {
        return "/v1/databases/" + database + "/tables/" + table + "/rows";
    }

    private static JsonNode ok(Response response) {
        assertThat(response.status()).as(response.text()).isBetween(200, 299);
        return response.json();
    }

    private static String first(Response response) {
        return ok(response).at("/rows/0/0").asText();
    }

    @Test
    void ownersCodeRunsOnlyInASessionOfTheOwner() throws Exception {
        plant("""
                CREATE VIEW v AS SELECT session_user; CREATE TABLE log (who name);
                CREATE TABLE t (id serial PRIMARY KEY);
                CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql
                    AS 'BEGIN RESET ROLE; INSERT INTO log VALUES (current_user); RETURN NEW; END';
                CREATE CONSTRAINT TRIGGER f AFTER INSERT OR DELETE ON t INITIALLY DEFERRED
                    FOR EACH ROW EXECUTE FUNCTION f()""");
        for (ApiClient caller : List.of(admin, token("admin"), token("write"), login(owner, "x"))) {
            assertThat(first(caller.get(rows("v")))).isEqualTo(owner);
            String id = ok(caller.send("POST", rows("t"), "{}")).path("id").asText();
            assertThat(first(caller.get(rows("t") + "?column=id&row=" + id))).isEqualTo(id);
            ok(caller.send("DELETE", rows("t") + "/" + id, ""));
        }
        assertThat(ok(token("read").get(rows("log"))).path("rows"))
                .hasSize(8)
                .allMatch(row -> row.path(0).asText().equals(owner));
    }

    @Test
    void nodesOwnSqlIgnoresOverloadsAndTheDatabasesSettings() throws Exception {
        plant("""
                CREATE TABLE t AS SELECT 7 AS n, '::1'::inet; CREATE SEQUENCE calls;
                CREATE FUNCTION quote_ident(name) RETURNS text RETURN '666';
                CREATE FUNCTION f(text, text) RETURNS boolean RETURN nextval('calls') < 0;
                CREATE FUNCTION f(oid, int) RETURNS boolean RETURN nextval('calls') < 0;
                CREATE OPERATOR = (LEFTARG = text, RIGHTARG = text, FUNCTION = f);
                CREATE OPERATOR = (LEFTARG = oid, RIGHTARG = int, FUNCTION = f);
                ALTER DATABASE @ SET search_path = public, pg_catalog; ALTER DATABASE @ SET role = @_owner""");
        execute("INSERT INTO t VALUES (7)");
        JsonNode result = ok(admin.query("{'database': '" + database + "', 'sql': 'TABLE t', 'write': true}"));
        assertThat(result.findValuesAsText("type")).containsExactly("int4", "inet");
        execute("ALTER DATABASE @ SET local_preload_libraries = missing");

        assertThat(first(admin.get(rows("t")))).isEqualTo("7");
        try (Connection operator = cluster.leader().connectSuperuser(database)) {
            assertThat(Sql.value(operator, "SELECT concat_ws(' ', current_user, is_called) FROM public.calls"))
                    .isEqualTo("shareddb_operator f");
            Sql.execute(operator, "ALTER DATABASE " + database + " CONNECTION LIMIT 0");
        }
        cluster.awaitApplied();
        ok(admin.get("/v1/databases"));
    }

    @Test
    void granteeReadsPlainTablesButGainsNothingFromTheOwner() throws Exception {
        execute("CREATE USER @_clerk PASSWORD 'x'");
        plant("""
                CREATE TABLE t AS SELECT 7; CREATE TABLE inbox AS SELECT 7; CREATE VIEW v AS SELECT session_user;
                CREATE TABLE guarded AS SELECT 7; ALTER TABLE guarded ENABLE ROW LEVEL SECURITY;
                GRANT SELECT ON t, v, guarded TO @_clerk; GRANT INSERT ON inbox TO @_clerk;
                RESET ROLE; CREATE TABLE replaceable AS SELECT 7""");
        ApiClient clerk = login(database + "_clerk", "x");

        assertThat(first(clerk.get(rows("t")))).isEqualTo("7");
        assertThat(List.of(
                        clerk.get(rows("v")),
                        clerk.get(rows("guarded")),
                        clerk.get(rows("inbox")),
                        clerk.send("POST", rows("t"), "{}"),
                        admin.get(rows("replaceable"))))
                .extracting(Response::status)
                .containsOnly(403);

        execute("ALTER ROLE @_owner NOLOGIN");
        assertThat(first(admin.get(rows("t")))).isEqualTo("7");
        assertThat(admin.get(rows("v")).status()).isEqualTo(403);
    }

    @Test
    void eachScopeHasItsRoleWhichAnOwnersViewCannotUse() throws Exception {
        execute("CREATE VIEW v AS SELECT session_user; CREATE TABLE t (who name DEFAULT current_user, id serial)");
        ApiClient reader = token("read");
        assertThat(first(reader.get(rows("v")))).isEqualTo("shareddb_read");
        ok(token("write").send("POST", rows("t"), "{}"));
        assertThat(first(reader.get(rows("t")))).isEqualTo("shareddb_write");

        plant("""
                CREATE VIEW hashes WITH (security_invoker) AS SELECT rolpassword FROM pg_authid;
                RESET ROLE; CREATE SCHEMA own; CREATE VIEW own.indirect AS TABLE hashes""");
        assertThat(reader.get(rows("hashes")).status()).isEqualTo(403);
        assertThat(reader.get(rows("indirect") + "?schema=own").status()).isEqualTo(403);
    }

    /** An old snapshot has the same effect as an owner who replaces the view while the check is being planned. */
    @Test
    void tableThatTheCheckCannotSeeIsRefused() throws Exception {
        try (Connection late = cluster.leader().connect(database);
                Connection current = cluster.leader().connect(database)) {
            Jdbc.execute(late, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM pg_class LIMIT 1");
            plant("CREATE VIEW v AS SELECT session_user");
            var view = new PostgresCatalog(current).table("public", "v").orElseThrow();

            assertThatThrownBy(() -> RowAccess.prepare(late, view)).isInstanceOf(ProblemException.class);
        }
    }

    @Test
    void privilegesThatNeedSetRoleCount() throws Exception {
        execute("""
                CREATE ROLE @_group; CREATE USER @_member NOINHERIT IN ROLE @_group;
                CREATE TABLE t (id serial); GRANT TRIGGER ON t TO @_group;
                CREATE TABLE parent (id serial UNIQUE); GRANT REFERENCES (id) ON parent TO @_group;
                CREATE VIEW path AS SELECT current_setting('search_path'); GRANT CREATE ON SCHEMA public TO @_group""");

        assertThat(List.of(
                        admin.send("POST", rows("t"), "{}").status(),
                        admin.send("POST", rows("parent"), "{}").status(),
                        first(admin.get(rows("path")))))
                .isEqualTo(List.of(403, 403, "pg_catalog"));
    }

    @Test
    void ownerOfAnExtensionCanReplaceItsDependents() throws Exception {
        plant("""
                RESET ROLE; CREATE SCHEMA own; GRANT ALL ON SCHEMA own TO @_owner;
                SET ROLE @_owner; CREATE EXTENSION citext SCHEMA own;
                RESET ROLE; CREATE VIEW own.v AS SELECT ''::own.citext""");

        assertThat(admin.get(rows("v") + "?schema=own").status()).isEqualTo(403);
    }

    @Test
    void loginCheckNeedsNoneOfTheSessionsForStatements() throws Exception {
        execute("CREATE USER @_late PASSWORD 'x'; CREATE TABLE t (id int)");
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<Response>> blocked = new ArrayList<>();
        try (Connection holder = cluster.leader().connect(database)) {
            Jdbc.execute(holder, "BEGIN; LOCK t");
            for (int i = 0; i < 10; i++) {
                blocked.add(threads.submit(
                        () -> admin.query("{'database': '" + database + "', 'sql': 'DELETE FROM t', 'write': true}")));
            }
            String waiting = "SELECT count(*) FROM pg_locks WHERE relation = 't'::regclass AND NOT granted";
            Poll.until(
                    "all sessions wait",
                    Duration.ofSeconds(20),
                    () -> Sql.value(holder, waiting).equals("10"));

            ok(login(database + "_late", "x").get("/v1/login"));
        } finally {
            threads.shutdown();
        }
        for (Future<Response> response : blocked) {
            ok(response.get());
        }
    }

    @Test
    void raisedWarningIsNotTakenForAShutdown() throws Exception {
        try (Connection connection = cluster.follower().connect(database);
                Statement statement = connection.createStatement()) {
            statement.execute("DO $$ BEGIN RAISE WARNING 'forged' USING ERRCODE = '57P02'; END $$");
            assertThat((Throwable) statement.getWarnings()).hasMessage("forged");
        }
    }

    @Test
    void preparedTransactionsAreOff() {
        assertThatThrownBy(() -> execute("BEGIN; PREPARE TRANSACTION 'a'")).hasMessageContaining("are disabled");
    }

    @Test
    void engineThatAcceptsNoLoginsIsUnhealthyButKeepsRunning() throws Exception {
        TestNode node = cluster.follower();
        long pid = node.enginePid();
        Path socket = PostgresSocket.of(node.directory().resolve("data")).path();
        Path hidden = Files.move(socket, socket.resolveSibling("hidden"));
        try {
            Poll.until("the probe fails", Duration.ofMinutes(1), () -> node.httpStatus("/readyz") == 503);
            Poll.until(
                    "the leader reports it",
                    Duration.ofMinutes(1),
                    () -> cluster.leader().send("GET", "/v1/cluster", "").body().contains("2 of 3 nodes healthy"));
        } finally {
            Files.move(hidden, socket);
        }
        Poll.until("the node recovers", Duration.ofMinutes(1), () -> node.httpStatus("/readyz") == 200);
        assertThat(node.enginePid()).isEqualTo(pid);
    }

    @Test
    void generatedScriptIsSplitAsPsqlSplitsIt(@TempDir Path directory) throws Exception {
        Random random = new Random(Seed.of(1));
        StringBuilder text = new StringBuilder("BEGIN;\nSET escape_string_warning = off;\n");
        for (int i = 0; i < 400; i++) {
            boolean standard = random.nextBoolean();
            text.append("SET standard_conforming_strings = " + standard + ";\n"
                    + "INSERT INTO seen (query) SELECT current_query() ORDER BY 1 || " + expression(random, standard)
                    + ";\n");
        }
        Path file = Files.writeString(directory.resolve("script.sql"), text + "COMMIT;");
        execute("CREATE TABLE seen (id serial, query text)");
        String url = "postgresql://" + cluster.user() + "@127.0.0.1:"
                + cluster.leader().clientPort() + "/" + database;
        ProcessBuilder psql = new ProcessBuilder(
                PostgresPrograms.find(PostgresPrograms.OLDEST, "psql").toString(), "-Xqf", file.toString(), url);
        psql.environment().put("PGPASSWORD", cluster.password());
        psql.environment().put("PGCLIENTENCODING", "UTF8");
        assertThat(psql.redirectErrorStream(true).start().getInputStream()).hasContent("");

        PsqlScript script = new PsqlScript(new StringReader(text.toString()));
        script.next(true);
        script.next(true);
        try (Connection connection = cluster.leader().connect(database)) {
            assertThat(Sql.column(connection, "SELECT query FROM seen ORDER BY id"))
                    .hasSize(400)
                    .allSatisfy(sent -> {
                        boolean standard = String.valueOf(script.next(true)).contains("true");
                        assertThat(script.next(standard)).isEqualTo(new PsqlScript.Command(PsqlScript.Kind.SQL, sent));
                    });
        }
    }

    private static String expression(Random random, boolean standard) {
        List<String> parts =
                List.of(";", "'", "\\", "\"", "$$ ", "--", "/*/ ; */ ", "(", ")", "\n ", "表", "e", " end ");
        StringBuilder content = new StringBuilder();
        random.ints(random.nextInt(8), 0, parts.size()).forEach(index -> content.append(parts.get(index)));
        String raw = content.toString();
        String escaped = Pattern.compile("'")
                .matcher(raw.replace("\\", "\\\\"))
                .replaceAll(quote -> random.nextBoolean() ? "''" : "\\\\'");
        return switch (random.nextInt(5)) {
            case 0 -> "E'" + escaped + "'";
            case 1 -> "$q$" + raw + "$q$";
            case 2 -> "/*/ " + raw + "*/ ''";
            case 3 -> "(SELECT begin atomic FROM (SELECT text '' AS begin) \"x" + raw.replace("\"", "\"\"") + "\")";
            default -> "name'" + (standard ? raw.replace("'", "''") : escaped) + "'";
        };
    }
}

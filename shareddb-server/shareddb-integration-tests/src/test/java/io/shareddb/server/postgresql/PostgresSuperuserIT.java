package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.ApiClient;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code SUPERUSER_ACCESS}. */
@Tag(Tags.POSTGRESQL)
class PostgresSuperuserIT {
    private static final String SUPERUSERS =
            "SELECT rolname FROM pg_roles WHERE rolsuper AND rolname !~ '^(pg|shareddb)_' ORDER BY 1";

    private static final String TRAP = """
            CREATE FUNCTION public.trap() RETURNS event_trigger LANGUAGE plpgsql
                AS $$ BEGIN IF session_user = 'shareddb_operator' THEN RAISE 'hijacked'; END IF; END $$;
            CREATE EVENT TRIGGER on_ddl ON ddl_command_start EXECUTE FUNCTION public.trap();
            ALTER EVENT TRIGGER on_ddl ENABLE ALWAYS;
            DO $$ BEGIN IF current_setting('server_version_num')::int >= 170000 THEN
                CREATE EVENT TRIGGER on_login ON login EXECUTE FUNCTION public.trap();
            END IF; END $$""";

    private static TestCluster.Builder builder() {
        return TestCluster.builder()
                .nodes(1)
                .set(Setting.ENGINE_FAMILY, "postgresql")
                .set(Setting.LEADER_TIMEOUT, "10s")
                .set(Setting.SUPERUSER_ACCESS, "true");
    }

    @Test
    void accessLastsUntilANodeWithoutTheSettingLeads() throws Exception {
        try (TestCluster cluster = builder().nodes(3).mode(NodeMode.PROCESS).start()) {
            cluster.follower()
                    .execute(
                            TRAP,
                            "CREATE EXTENSION earthdistance CASCADE; ALTER DATABASE postgres SET shop.currency = 'EUR'",
                            "CREATE TABLE t (id int PRIMARY KEY REFERENCES t); ALTER TABLE t DISABLE TRIGGER ALL",
                            "CREATE USER second SUPERUSER; CREATE USER deputy IN ROLE postgres; ALTER TABLE t OWNER TO second");
            for (String refused : List.of(
                    "ALTER SYSTEM SET fsync = off",
                    "SELECT pg_promote()",
                    "CREATE TABLESPACE s LOCATION '/s'",
                    "DROP DATABASE shareddb",
                    "ALTER ROLE shareddb_operator NOLOGIN")) {
                assertThatThrownBy(() -> cluster.follower().execute(refused)).hasMessageContaining("Shared DB refuses");
            }
            TestNode former = cluster.leader();
            for (TestNode node : cluster.nodes()) {
                if (!node.equals(former)) {
                    restart(cluster, node, false);
                }
            }
            assertThat(column(cluster.follower(), SUPERUSERS)).containsExactly("postgres", "second");

            try (Connection open = cluster.follower().connect("");
                    Connection local =
                            cluster.follower().connect("", "&options=-c%20default_transaction_read_only=on");
                    Connection disguised = cluster.follower().connect("")) {
                Sql.execute(open, "TABLE pg_authid");
                Sql.execute(local, "TABLE pg_authid");
                Sql.execute(disguised, "SET SESSION AUTHORIZATION shareddb_operator");
                former.kill();
                cluster.leader().execute("ALTER ROLE second PASSWORD 'x'; ALTER TABLE t ADD n int");
                former.start();
                cluster.awaitHealthy();
                cluster.assertEnginesEqual();

                assertThat(column(former, SUPERUSERS)).isEmpty();
                for (Connection session : List.of(open, local)) {
                    assertThatThrownBy(() -> Sql.execute(session, "TABLE pg_authid"))
                            .hasMessageContaining("permission denied");
                }
                assertThatThrownBy(() -> Sql.execute(disguised, "TABLE pg_authid"))
                        .isInstanceOf(SQLException.class);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {PostgresPrograms.OLDEST, PostgresPrograms.EMBEDDED})
    void copiesKeepPrivilegedObjectsAndFireNoEventTriggers(int major) throws Exception {
        try (TestCluster cluster = builder()
                .set(
                        Setting.ENGINE_BINARY,
                        PostgresPrograms.find(major, "postgres").toString())
                .build()) {
            TestNode node = cluster.node(0);
            try (PlainServer adopted = new PlainServer(major, node.directory());
                    Connection connection = adopted.connect("dba")) {
                Sql.execute(connection, TRAP);
            }
            cluster.startNodes();
            cluster.awaitHealthy();
            try (Connection template = node.connect("template1")) {
                Sql.execute(template, TRAP);
            }
            node.execute("CREATE EXTENSION pageinspect; CREATE USER second SUPERUSER; CREATE TABLE t AS SELECT 1");
            run(node, "backup", "create", "--verify", "--wait");
            String seq = Long.toString(node.committedSeq());
            String created = run(node, "branch", "create", "--output", "json");
            JsonNode branch = new ObjectMapper().readTree(created.substring(created.indexOf('{')));
            try (Connection connection = DriverManager.getConnection(
                    "jdbc:postgresql://127.0.0.1:" + branch.findValue("port") + "/postgres",
                    branch.findValue("user").asText(),
                    branch.findValue("password").asText())) {
                Sql.execute(connection, "ALTER TABLE t ADD n int");
            }
            node.execute("DROP EXTENSION pageinspect; DROP FUNCTION trap CASCADE");
            restart(cluster, node, false);

            run(node, "query", "--at", seq, "TABLE t"); // The restore must then drop the reader's role.
            run(node, "cluster", "restore", "--at", seq, "--yes", "--wait");
            cluster.awaitHealthy();

            assertThat(column(node, SUPERUSERS)).containsExactly("dba");
            assertThat(column(node, "SELECT extname FROM pg_extension")).contains("pageinspect");
            assertThat(column(node, "SELECT evtenabled FROM pg_event_trigger"))
                    .contains("A")
                    .doesNotContain("D");
            restart(cluster, node, true);
            assertThat(column(node, SUPERUSERS)).containsExactly("dba", "postgres");
        }
    }

    @Test
    void lockedRoleDoesNotPreventAPromotion() throws Exception {
        try (TestCluster cluster = builder()
                .set(Setting.ENGINE_OPTIONS, "--max_prepared_transactions=1")
                .start()) {
            TestNode node = cluster.leader();
            node.execute("BEGIN; ALTER ROLE postgres CONNECTION LIMIT 99; PREPARE TRANSACTION 'lock'");
            restart(cluster, node, false);
            node.execute("ROLLBACK PREPARED 'lock'");
            restart(cluster, node, false);
            assertThat(column(node, SUPERUSERS)).isEmpty();
        }
    }

    @Test
    void clusterRecoversWhenASuperuserEndsAllSessions() throws Exception {
        try (TestCluster cluster = builder().start()) {
            TestNode node = cluster.leader();
            node.execute("CREATE TABLE t AS SELECT 1");
            long pid = node.enginePid();
            try {
                node.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid()");
            } catch (SQLException expected) {
                // The statement also ends the capture, so its response may be lost.
            }
            Poll.until(
                    "the engine restarts",
                    Notes.TIMEOUT,
                    () -> node.status().at("/engine/pid").asLong() != pid);
            cluster.awaitHealthy();
            assertThat(column(node, "DELETE FROM t RETURNING *")).containsExactly("1");
        }
    }

    @Test
    void pagesRunNoOwnersCodeInASessionThatCanBecomeASuperuser() throws Exception {
        try (TestCluster cluster = builder().start()) {
            TestNode node = cluster.leader();
            node.execute(
                    "CREATE USER tenant; CREATE USER manager CREATEDB CREATEROLE IN ROLE pg_monitor, pg_signal_backend",
                    "CREATE USER deputy PASSWORD 'x' IN ROLE postgres, tenant, manager");
            List<ApiClient> callers = List.of(
                    new ApiClient(node.adminPort(), ApiClient.basic(cluster.user(), cluster.password())),
                    new ApiClient(node.adminPort(), ApiClient.basic("deputy", "x")),
                    ApiClient.withToken(node, "admin"),
                    ApiClient.withToken(node, "write"));
            for (String owner : List.of("tenant", "manager", "postgres")) {
                node.execute("""
                        CREATE SCHEMA @ AUTHORIZATION @; SET ROLE @;
                        CREATE FUNCTION alarm() RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN
                            ASSERT NOT pg_has_role(session_user, 'postgres', 'MEMBER'), 'superuser rights';
                            ASSERT NOT pg_has_role(current_user, 'postgres', 'MEMBER'), 'superuser rights';
                            RETURN true;
                        END $$;
                        CREATE FUNCTION fire() RETURNS trigger LANGUAGE plpgsql
                            AS 'BEGIN PERFORM @.alarm(); RETURN NEW; END';
                        CREATE TYPE letter AS ENUM ('a');
                        CREATE FUNCTION spell(letter) RETURNS text RETURN alarm()::text;
                        CREATE CAST (letter AS text) WITH FUNCTION spell;
                        CREATE TABLE t (id serial PRIMARY KEY, l letter DEFAULT 'a', b boolean DEFAULT alarm());
                        CREATE TRIGGER fire AFTER INSERT OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION fire();
                        CREATE POLICY guarded ON t USING (alarm()); ALTER TABLE t ENABLE ROW LEVEL SECURITY;
                        CREATE VIEW v AS SELECT alarm()""".replace("@", owner));
                assertThatThrownBy(() -> node.execute("TABLE " + owner + ".v"))
                        .hasMessageContaining("superuser rights");
                String tables = "/v1/databases/postgres/tables/";
                String schema = "?schema=" + owner;
                for (ApiClient caller : callers) {
                    String id = ok(caller.send("POST", tables + "t/rows" + schema, "{}"))
                            .path("id")
                            .asText();
                    assertThat(ok(caller.get(tables + "t/rows" + schema + "&filter=l:contains:true"))
                                    .path("rows"))
                            .hasSize(1);
                    ok(caller.get(tables + "t" + schema));
                    ok(caller.get(tables + "v/rows" + schema));
                    ok(caller.send("DELETE", tables + "t/rows/" + id + schema, ""));
                }
            }
        }
    }

    private static JsonNode ok(ApiClient.Response response) {
        assertThat(response.status()).as(response.text()).isBetween(200, 299);
        return response.json();
    }

    private static void restart(TestCluster cluster, TestNode node, boolean access) throws IOException {
        node.stop();
        node.set(Setting.SUPERUSER_ACCESS, String.valueOf(access)).start();
        cluster.awaitHealthy();
    }

    private static List<String> column(TestNode node, String query) throws SQLException {
        try (Connection connection = node.connect("")) {
            return Sql.column(connection, query);
        }
    }

    private static String run(TestNode node, String... arguments) throws Exception {
        Launcher.Outcome outcome = Launcher.run(node, arguments);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }
}

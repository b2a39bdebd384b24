package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.junit.NodeMode;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.Launcher;
import io.shareddb.server.endtoend.Layout;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the engine settings that the nodes of a PostgreSQL cluster share. */
@Tag(Tags.POSTGRESQL)
@Tag(Tags.NIGHTLY)
class PostgresSettingsIT {
    private static final String DATABASE = "postgres";
    private static final String READ_ONLY = "&options=--default_transaction_read_only=on";
    private static final String PENDING =
            "SELECT coalesce(string_agg(name, ',' ORDER BY name), '') FROM pg_settings WHERE pending_restart";

    private static TestCluster.Builder builder() {
        return TestCluster.builder()
                .set(Setting.ENGINE_FAMILY, "postgresql")
                .set(Setting.LEADER_TIMEOUT, "10s")
                .set(Setting.CLIENT_TLS, "off");
    }

    @Test
    void alterSystemChangesAllNodesInBothProtocols() throws Exception {
        try (TestCluster cluster = builder().start()) {
            for (TestNode node : List.of(cluster.leader(), cluster.follower())) {
                for (String mode : List.of("simple", "extended")) {
                    try (Connection admin = node.connect(DATABASE, "&preferQueryMode=" + mode)) {
                        checkChanges(cluster, admin);
                        checkErrors(admin);
                    }
                }
            }
            checkPendingRestart(cluster);
            checkSerializableDefault(cluster);
            assertThat(shareddb(cluster.leader(), "engine-setting", "set", "max_prepared_transactions=5", "--dry-run"))
                    .contains("cannot be lowered");
            checkPrivileges(cluster);
            checkSlowLog(cluster);
            try (Connection reader = cluster.leader().connect(DATABASE, READ_ONLY)) {
                assertFails(reader, "ALTER SYSTEM RESET ALL", "25006");
            }
            cluster.follower().execute("ALTER SYSTEM SET bytea_output = escape");
            TestNode leader = cluster.leader();
            shareddb(leader, "backup", "create", "--wait");
            assertThat(shareddb(leader, "query", "--at", Long.toString(leader.committedSeq()), "SHOW bytea_output"))
                    .contains("escape");
        }
    }

    private static void checkChanges(TestCluster cluster, Connection admin) throws SQLException {
        Sql.execute(admin, "ALTER SYSTEM SET work_mem = '7MB'", "ALTER SYSTEM SET search_path = \"$user\", 'a b'");
        assertThat(Sql.value(admin, "SELECT pg_reload_conf()")).isEqualTo("t");
        assertThat(Sql.value(admin, "SHOW work_mem")).isEqualTo("7MB");
        assertEverywhere(cluster, "SHOW search_path", "\"$user\", \"a b\"");
        Sql.execute(admin, "ALTER SYSTEM RESET work_mem");
        assertEverywhere(cluster, "SHOW work_mem", "4MB");
        Sql.execute(admin, "ALTER SYSTEM RESET ALL");
        assertEverywhere(cluster, "SHOW search_path", "\"$user\", public");
    }

    private static void checkErrors(Connection admin) throws SQLException {
        for (String invalid : List.of(
                "work_mem = 'much'",
                "timezone = 'Mars/Olympus'",
                "default_text_search_config = klingon",
                "max_connections = 5",
                "max_locks_per_transaction = 10",
                "shared_preload_libraries = plpgsql",
                "shared_preload_libraries = pg_stat_missing",
                "pg_stat_statements.max = 1",
                "auto_explain.log_format = poem")) {
            assertFails(admin, "ALTER SYSTEM SET " + invalid, "22023");
        }
        for (String refused : List.of("fsync", "allow_system_table_mods", "zero_damaged_pages", "plperl.on_init")) {
            assertFails(admin, "ALTER SYSTEM SET " + refused + " = off", "42501");
        }
        assertFails(admin, "ALTER SYSTEM SET wrok_mem = 1", "42704");
        admin.setAutoCommit(false);
        assertFails(admin, "ALTER SYSTEM SET work_mem = '9MB'", "25001");
        admin.rollback();
        admin.setAutoCommit(true);
        assertThat(Sql.value(admin, "SHOW work_mem")).isNotEqualTo("9MB");
    }

    private static void checkSerializableDefault(TestCluster cluster) throws SQLException {
        String isolation = "SELECT current_setting('transaction_isolation')";
        try (Connection reader = cluster.follower().connect(DATABASE, READ_ONLY)) {
            assertThat(Sql.value(reader, "SELECT count(*) > 0 FROM pg_class")).isEqualTo("t");
            cluster.leader().execute("ALTER SYSTEM SET default_transaction_isolation = serializable");
            assertThat(Sql.value(reader, "SELECT count(*) > 0 FROM pg_class")).isEqualTo("t");
        }
        try (Connection reader = cluster.follower().connect(DATABASE, READ_ONLY)) {
            assertThat(Sql.value(reader, isolation)).isEqualTo("serializable");
        }
        cluster.leader().execute("ALTER SYSTEM RESET default_transaction_isolation");
        assertEverywhere(cluster, isolation, "read committed");
    }

    private static void checkPendingRestart(TestCluster cluster) throws SQLException {
        cluster.follower()
                .execute(
                        "ALTER SYSTEM SET max_connections = 400",
                        "ALTER SYSTEM SET pg_stat_statements.max = 1000",
                        "ALTER SYSTEM SET shared_preload_libraries = auto_explain",
                        "ALTER SYSTEM SET wal_buffers = '1MB'");
        assertEverywhere(
                cluster, PENDING, "max_connections,pg_stat_statements.max,shared_preload_libraries,wal_buffers");
        cluster.follower().execute("ALTER SYSTEM RESET ALL");
        assertEverywhere(cluster, PENDING, "");
    }

    private static void checkPrivileges(TestCluster cluster) throws SQLException {
        // A dump contains the privileges that differ from the initial ones.
        assertEverywhere(cluster, """
                SELECT proacl = initprivs FROM pg_proc JOIN pg_init_privs ON objoid = oid
                WHERE proname = 'pg_reload_conf'""", "t");
        cluster.leader().execute("CREATE ROLE app", "GRANT app TO CURRENT_USER");
        try (Connection app = cluster.follower().connect(DATABASE)) {
            Sql.execute(app, "SET ROLE app");
            assertFails(app, "ALTER SYSTEM SET work_mem = '5MB'", "42501");
            assertFails(app, "SELECT pg_reload_conf()", "42501");
            try (Connection superuser = cluster.leader().connectSuperuser(DATABASE)) {
                Sql.execute(superuser, "GRANT ALTER SYSTEM ON PARAMETER work_mem TO app");
            }
            Sql.execute(app, "ALTER SYSTEM SET work_mem = '5MB'");
            assertFails(app, "ALTER SYSTEM RESET ALL", "42501");
        }
    }

    private static void checkSlowLog(TestCluster cluster) throws Exception {
        shareddb(cluster.follower(), "engine-setting", "set", "log_min_duration_statement=0");
        cluster.follower().execute("SELECT 'a slow statement'");
        shareddb(cluster.follower(), "engine-setting", "reset", "log_min_duration_statement");
        assertThat(cluster.leader().directory().resolve("engine.log"))
                .content()
                .contains("a slow statement")
                .doesNotContain("pg_is_in_recovery");
    }

    /** The raised node leads before the others have restarted. A lower value then applies in the proxy alone. */
    @Test
    @ExpectedLog("has higher limits|did not start with the new value")
    void limitsAndBadValuesCostNoNode() throws Exception {
        try (TestCluster cluster = builder().mode(NodeMode.PROCESS).start()) {
            Notes notes = Notes.create(cluster, DATABASE);
            TestNode first = cluster.follower();
            first.execute("ALTER SYSTEM SET max_connections = 310");
            shareddb(first, "engine-setting", "set", "shared_buffers=40MB", "--node", first.name());
            restart(cluster, first);
            assertThat(valueOn(first, "SHOW shared_buffers")).isEqualTo("40MB");
            assertThat(valueOn(first, PENDING)).isEmpty();
            shareddb(first, "cluster", "switchover", first.name());
            notes.add(first, "raised");
            notes.assertEverywhere("raised");
            assertEverywhere(cluster, "SHOW max_connections", "310");

            first.execute("ALTER SYSTEM SET max_connections = 40");
            assertThat(countPossibleSessions(first)).isBetween(15, 28);
            TestNode second = cluster.follower();
            shareddb(first, "engine-setting", "set", "shared_buffers=8000GB", "--node", second.name());
            Repairs before = Repairs.of(second);
            second.killEngine();
            second.await("the fallback", status -> status.toString().contains("shared_buffers, and was started"));
            notes.add(first, "lowered");
            notes.assertEverywhere("raised", "lowered");
            assertThat(Repairs.of(second).since(before)).isEqualTo(Repairs.NONE);
            assertThat(valueOn(first, PENDING)).isEmpty();
        }
    }

    @Test
    void adoptionCarriesTheConfigurationFilesOver() throws Exception {
        int major = PostgresPrograms.OLDEST;
        try (TestCluster cluster = builder()
                .set(
                        Setting.ENGINE_BINARY,
                        PostgresPrograms.find(major, "postgres").toString())
                .set(Setting.ENGINE_OPTIONS, "--work_mem=6MB")
                .build()) {
            try (PlainServer server = new PlainServer(major, cluster.node(0).directory());
                    Connection connection = server.connect("dba")) {
                Sql.execute(connection, "ALTER SYSTEM SET intervalstyle = iso_8601");
            }
            Path data = Layout.of(cluster.node(0)).data();
            Files.writeString(data.resolve("postgresql.conf"), "include 'more.conf'\n", StandardOpenOption.APPEND);
            Files.writeString(data.resolve("more.conf"), """
                    lc_time = 'no such locale'
                    search_path = 'shop, public'
                    intervalstyle = sql_standard
                    work_mem = 9MB
                    archive_command = 'true'
                    shared_preload_libraries = 'auto_explain, missing'
                    """);
            cluster.startNodes();
            cluster.awaitHealthy();
            assertThat(valueOn(cluster.node(0), "SHOW shared_preload_libraries"))
                    .isEqualTo("pg_stat_statements,auto_explain");
            assertEverywhere(cluster, "SHOW search_path", "shop, public");
            assertEverywhere(cluster, "SHOW intervalstyle", "iso_8601");
            assertEverywhere(cluster, "SHOW work_mem", "6MB");
            assertEverywhere(cluster, "SHOW max_connections", "300");
            try (Connection admin = cluster.follower().connect(DATABASE)) {
                checkErrors(admin);
                Sql.execute(admin, "ALTER SYSTEM RESET intervalstyle", "SELECT pg_reload_conf()");
            }
            restart(cluster, cluster.node(0));
            assertEverywhere(cluster, "SHOW intervalstyle", "postgres");
        }
    }

    private static int countPossibleSessions(TestNode node) throws SQLException {
        List<Connection> sessions = new ArrayList<>();
        try {
            while (sessions.size() < 50) {
                sessions.add(node.connect(DATABASE));
            }
        } catch (SQLException e) {
            assertThat(e.getSQLState()).as("%s", e).isEqualTo("53300");
        }
        for (Connection session : sessions) {
            session.close();
        }
        return sessions.size();
    }

    private static void restart(TestCluster cluster, TestNode node) throws IOException {
        node.stop();
        node.start();
        cluster.awaitHealthy();
    }

    private static String shareddb(TestNode node, String... arguments) throws IOException, InterruptedException {
        Launcher.Outcome outcome = Launcher.run(node, arguments);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }

    private static void assertFails(Connection connection, String statement, String sqlState) {
        assertThatThrownBy(() -> Sql.execute(connection, statement), statement)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(e.getSQLState()).as("%s", e).isEqualTo(sqlState));
    }

    /** Asks the node's own engine, as a client would. */
    private static String valueOn(TestNode node, String query) throws SQLException {
        try (Connection connection = node.connectEngine(DATABASE)) {
            return Sql.value(connection, query);
        }
    }

    private static void assertEverywhere(TestCluster cluster, String query, String expected) {
        for (TestNode node : cluster.nodes()) {
            Poll.until(
                    node + " answers " + query + " with '" + expected + "'",
                    Duration.ofSeconds(20),
                    () -> valueOn(node, query).equals(expected));
        }
    }
}

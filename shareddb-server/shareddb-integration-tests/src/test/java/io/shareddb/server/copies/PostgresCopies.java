package io.shareddb.server.copies;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.node.config.Setting;
import io.shareddb.server.postgresql.PlainServer;
import io.shareddb.server.postgresql.PostgresGuides;
import io.shareddb.server.postgresql.PostgresPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** PostgreSQL's part of the matrix. The import and the upgrade follow their guides, from the oldest version. */
final class PostgresCopies implements CopyFamily {
    private static final String USE = "\\connect awkward\nSET ROLE app; SET search_path = \"Odd, schema\", public;";

    private static final Obstacle PREPARED = new Obstacle(
            "in doubt",
            "Commit it",
            Set.of(Route.IMPORT, Route.UPGRADE),
            USE + "BEGIN; INSERT INTO parent VALUES (9); PREPARE TRANSACTION 'in doubt'",
            USE + "COMMIT PREPARED 'in doubt'",
            USE + "DELETE FROM parent WHERE id = 9");
    private static final Obstacle INVALID = new Obstacle(
            "only_new",
            "Validate or drop it",
            Set.of(Route.IMPORT),
            USE + "ALTER TABLE numbers ADD CONSTRAINT only_new CHECK (id > 9) NOT VALID",
            USE + "ALTER TABLE numbers DROP CONSTRAINT only_new",
            "");
    private static final Obstacle TRIGGER = new Obstacle(
            "trigger record",
            "Disable it",
            Set.of(Route.IMPORT),
            USE + "ALTER TABLE orders ENABLE ALWAYS TRIGGER record",
            USE + "ALTER TABLE orders ENABLE TRIGGER record",
            "");
    private static final Obstacle IDENTITY = new Obstacle(
            "public.audit has",
            "REPLICA IDENTITY DEFAULT",
            Set.of(Route.IMPORT),
            USE + "ALTER TABLE audit REPLICA IDENTITY FULL",
            USE + "ALTER TABLE audit REPLICA IDENTITY DEFAULT",
            "");
    private static final Obstacle NAMESAKE = new Obstacle(
            "role postgres would gain",
            "Rename it",
            Set.of(Route.IMPORT),
            "CREATE ROLE postgres",
            "ALTER ROLE postgres RENAME TO renamed",
            "");

    @Override
    public TestCluster.Builder cluster() {
        return TestCluster.builder()
                .set(Setting.ENGINE_FAMILY, "postgresql")
                .set(Setting.ENGINE_OPTIONS, "--max_prepared_transactions=10");
    }

    @Override
    public Set<Route> routes() {
        return EnumSet.complementOf(EnumSet.of(
                Route.RESEED_BY_REPLAY, Route.RESTORE_OF_SQL, Route.RESEED_BY_ROWS, Route.REBUILD_FROM_ROWS));
    }

    @Override
    public Database database(TestCluster cluster) {
        return new PostgresDatabase(() -> PostgresGuides.superuser(cluster.leader()));
    }

    /** The superuser bypasses the proxy, so the leader would convert the unlogged table only after some seconds. */
    @Override
    public String awkwardScript() {
        return plainServerScript() + USE + "ALTER TABLE cache SET LOGGED;\n";
    }

    private static String plainServerScript() {
        return PostgresDatabase.script("postgresql.sql") + PostgresDatabase.script("postgresql-privileged.sql");
    }

    @Override
    public String damageScript() {
        return "ALTER ROLE app PASSWORD 'damaged';\n" + USE
                + "DROP TABLE times, events CASCADE; DELETE FROM orders; SELECT lo_unlink(70001), nextval('unused')";
    }

    @Override
    public List<Obstacle> obstacles(Route route) {
        List<Obstacle> obstacles = new ArrayList<>(List.of(INVALID, TRIGGER, IDENTITY, PREPARED));
        if (route == Route.IMPORT) {
            obstacles.add(NAMESAKE);
        }
        return obstacles;
    }

    @Override
    public void move(Cell cell, Path directory) throws Exception {
        if (cell.route() == Route.UPGRADE) {
            upgrade(cell, directory);
            return;
        }
        int port = FreePorts.allocate(1);
        try (PlainServer plain = new PlainServer(
                        PostgresPrograms.OLDEST,
                        directory,
                        "127.0.0.1",
                        port,
                        settings -> settings.with("wal_level", "logical")
                                .with("timezone", "Europe/Berlin")
                                .with("wal_writer_delay", "10ms"));
                TestCluster cluster = cluster().nodes(1).start()) {
            String admin = "host=" + plain.sockets() + " port=" + port + " user=dba";
            PostgresDatabase source = new PostgresDatabase(() -> admin);
            source.execute(plainServerScript());
            cell.begin(source);
            String client = PostgresGuides.client(cluster, cluster.leader());
            Map<String, String> ordinary = PostgresGuides.moveVariables("awkward", admin, port, client, directory);
            cell.overcome(source, () -> refusal(ordinary, "check"));
            PostgresGuides.move(ordinary, "schema", "copy");
            source.execute(USE + """
                    SET synchronous_commit = off;
                    INSERT INTO orders (note) VALUES ('during'); DELETE FROM orders WHERE id = 1;
                    UPDATE texts SET c = 'b'; UPDATE times SET id = -id; UPDATE numbers SET id = -id;
                    UPDATE whole SET column1 = 2; UPDATE deferred SET id = 3 - id; UPDATE derived SET n = 5;
                    UPDATE audit SET entry = '[ ]'; SELECT lo_put(70001, 1, 'x'), lo_unlink(70002)""");
            assertThat(PostgresGuides.move(ordinary, "finish", "compare")).contains("The data is equal.");

            Map<String, String> privileged = PostgresGuides.moveVariables("legacy", admin, port, client, directory);
            privileged.put("ROLES_COPIED", "yes");
            assertThat(refusal(privileged, "check").orElseThrow())
                    .contains("app.tenant needs a superuser", "pg_buffercache", "row security", "grant by readers");
            TestNode node = cluster.leader();
            node.stop();
            node.set(Setting.SUPERUSER_ACCESS, "true").start();
            cluster.awaitHealthy();
            PostgresGuides.move(privileged, "check", "schema", "copy", "finish", "compare", "abandon");

            source.execute("ALTER DATABASE awkward RESET default_transaction_read_only");
            source.execute("ALTER DATABASE legacy SET timezone = 'Europe/Berlin'");
            cell.compare(source.read(), database(cluster));
            assertDifferencesAreFound(ordinary, new PostgresDatabase(() -> client + " user=app password=secret"));
            PostgresGuides.move(ordinary, "abandon");
            cell.settle(source);
        }
    }

    private static void assertDifferencesAreFound(Map<String, String> variables, PostgresDatabase target)
            throws Exception {
        assertThat(refusal(variables, "finish").orElseThrow()).contains("no enabled subscription");
        target.query("awkward", "GRANT DELETE ON times TO readers");
        assertThat(refusal(variables, "compare").orElseThrow()).contains("GRANT DELETE", "have changed");
        target.query("awkward", """
                UPDATE numbers SET d = 0.3 WHERE id = -3; UPDATE whole SET column1 = 3;
                ALTER TABLE orders ALTER twice SET EXPRESSION AS (id * 3);
                SELECT nextval('unused'), lo_put(70001, 9, 'x')""");
        assertThat(refusal(variables, "compare").orElseThrow())
                .contains("The data differs.", "numbers", "whole", "orders", "unused", "70001")
                .doesNotContain("times");
    }

    private static Optional<String> refusal(Map<String, String> variables, String step) {
        try {
            PostgresGuides.move(variables, step);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    private static boolean hasIcu(TestCluster cluster) throws SQLException {
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement()) {
            return !Engines.column(statement, "SELECT 1 FROM pg_collation WHERE collprovider = 'i' LIMIT 1")
                    .isEmpty();
        }
    }

    /** Replaces the ICU locales, which conda-forge's builds of PostgreSQL 15 lack. */
    private static String withoutIcu(String script) {
        return script.replaceAll("LOCALE_PROVIDER icu ICU_LOCALE '\\w+'", "")
                .replaceAll("[(]provider = icu,[^)]*[)]", "(locale = 'C')");
    }

    private void upgrade(Cell cell, Path directory) throws Exception {
        try (TestCluster cluster = cluster()
                .nodes(1)
                .set(Setting.ENGINE_BINARY, PostgresGuides.OLD.toString())
                .start()) {
            Database database = database(cluster);
            database.execute(hasIcu(cluster) ? awkwardScript() : withoutIcu(awkwardScript()));
            cluster.leader().execute("GRANT app TO postgres");
            database.execute("CREATE EXTENSION pg_stat_statements"); // Conda-forge's build demands a superuser.
            cell.begin(database);
            cell.overcome(
                    database,
                    () -> Optional.of(PostgresGuides.upgradeStep("pg_prepared_xacts", cluster.leader(), directory))
                            .filter(output -> !output.isEmpty()));
            Map<String, String> expected = database.read();
            expected.keySet().removeIf(key -> key.contains(": extension ")); // pg_upgrade discards their owners.
            PostgresGuides.upgrade(cluster, directory);
            // The two installations can have different versions of ICU.
            database.execute("\\connect awkward\nREINDEX DATABASE; ALTER DATABASE awkward REFRESH COLLATION VERSION");
            cell.compare(expected, database);
            cell.settle(database);
            cluster.leader().execute("ALTER EXTENSION pg_stat_statements UPDATE");
            new PostgresDatabase(() -> PostgresGuides.client(cluster, cluster.leader()))
                    .query("awkward", "ALTER EXTENSION citext UPDATE; ALTER ROLE app CONNECTION LIMIT 5; TABLE orders");
        }
    }
}

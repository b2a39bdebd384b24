package io.shareddb.server.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.internal.Engines;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends the same random messages to the leader's engine and to a follower's node, and compares the responses. */
@OnPostgresCluster
@Tag(Tags.RANDOM)
class PostgresConformanceIT {
    private static final int SESSIONS = Depth.rounds("shareddb.conformance.sessions", 20, 2_000);
    private static final int BATCHES = 60;
    private static final List<String> NAMES = List.of("", "a", "b");
    private static final List<String> SQL = """
            SELECT 1
            SELECT count(*) FROM t
            SELECT count(*) FROM t
            SELECT count(*) FROM unlogged_table
            SELECT generate_series(1, 3)
            SELECT 1 / (2 - n) FROM generate_series(1, 3) n
            SELECT date '2020-01-02', nullif(current_setting('app.tenant', true), '')
            SELECT date '2020-01-02', nullif(current_setting('app.tenant', true), '')
            SELECT set_config('app.tenant', 'b', false)
            SELECT set_tenant()
            SELECT * FROM writing_view
            INSERT INTO t VALUES (1)
            INSERT INTO unlogged_table VALUES (1)
            COPY (SELECT 1) TO STDOUT
            SET app.tenant = 'ä'
            SET datestyle = german
            SET LOCAL datestyle = sql
            SHOW datestyle
            RESET ALL
            DISCARD ALL
            DEALLOCATE a
            DEALLOCATE ALL
            CREATE TEMP TABLE t (n int)
            DISCARD TEMP
            BEGIN
            COMMIT
            ROLLBACK
            ROLLBACK
            SAVEPOINT s
            ROLLBACK TO s
            DO 'BEGIN INSERT INTO t VALUES (2); END'
            no such statement
            ;""".lines().toList();

    @Test
    void followerAnswersAsTheEngineDoes(TestCluster cluster, TestDatabase database) throws Exception {
        int enginePort;
        try (Connection connection = cluster.leader().connect(database.name());
                Statement statement = connection.createStatement()) {
            statement.execute("""
                    CREATE TABLE t (n int);
                    CREATE UNLOGGED TABLE unlogged_table (n int);
                    CREATE FUNCTION set_tenant() RETURNS text LANGUAGE sql
                        AS $$ SELECT set_config('app.tenant', 'c', false) $$;
                    CREATE FUNCTION add_row() RETURNS int LANGUAGE sql AS 'INSERT INTO t VALUES (3) RETURNING n';
                    CREATE VIEW writing_view AS SELECT add_row()""");
            enginePort = Integer.parseInt(Engines.column(statement, "SHOW port").get(0));
        }
        int proxyPort = cluster.follower().clientPort();
        long seed = Seed.of(1);
        for (int i = 0; i < SESSIONS; i++) {
            List<String> expected = transcript(enginePort, database, new Random(seed + i));
            List<String> actual = transcript(proxyPort, database, new Random(seed + i));
            for (int batch = 0; batch < BATCHES; batch++) {
                assertThat(actual.get(batch))
                        .as("seed %d after%n%s", seed + i, String.join("\n", actual.subList(0, batch)))
                        .isEqualTo(expected.get(batch));
            }
        }
        try (WireClient client = WireClient.open(proxyPort, database)) {
            client.succeed("DROP TABLE unlogged_table");
        }
    }

    private static List<String> transcript(int port, TestDatabase database, Random random) throws IOException {
        List<String> lines = new ArrayList<>();
        try (WireClient client = WireClient.open(port, database)) {
            client.succeed("DELETE FROM t; DELETE FROM unlogged_table");
            while (lines.size() < BATCHES) {
                List<String> pipeline = IntStream.rangeClosed(0, random.nextInt(3))
                        .mapToObj(i -> addBatch(client, random))
                        .toList();
                for (String batch : pipeline) {
                    lines.add(batch + " -> " + client.responses());
                }
            }
        }
        return lines;
    }

    private static String addBatch(WireClient client, Random random) {
        int start = client.output().writerIndex();
        if (random.nextInt(3) == 0) {
            FrontendMessages.query(
                    client.output(), pick(SQL, random) + (random.nextInt(4) == 0 ? ";" + pick(SQL, random) : ""));
        } else {
            for (int count = random.nextInt(4); count > 0; count--) {
                addMessage(client, pick(NAMES, random), random);
            }
            client.message('S').end();
        }
        return client.output()
                .toString(start, client.output().writerIndex() - start, UTF_8)
                .replaceAll("(?s)\0\0\0[^\0]|\\p{Cntrl}", " ");
    }

    private static void addMessage(WireClient client, String name, Random random) {
        switch (random.nextInt(12)) {
            case 0 -> client.parse(name, pick(SQL, random));
            case 1, 2, 3 -> client.parse(name, pick(SQL, random)).run(name);
            case 4 -> client.bind("p", name).execute("p", 1);
            case 5 -> client.execute("p", 1);
            case 6 ->
                client.message('D')
                        .int8(random.nextBoolean() ? 'S' : 'P')
                        .string(name)
                        .end();
            case 7 -> client.message('C').int8('S').string(name).end();
            case 8 -> client.message('H').end();
            default -> client.run(name);
        }
    }

    private static String pick(List<String> values, Random random) {
        return values.get(random.nextInt(values.size()));
    }
}

package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.node.config.Setting;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the extensions in {@code shareddb.extensions}, with Debian's packages. */
@Tag(Tags.POSTGRESQL)
class PostgresExtensionsIT {
    private static final String LISTED =
            "pg_partman,pg_repack,postgres_fdw,amcheck,tablefunc,pg_buffercache,pg_stat_statements,xml2";

    private static TestCluster cluster;
    private static TestNode node;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.builder()
                .nodes(1)
                .set(Setting.ENGINE_FAMILY, "postgresql")
                .set(
                        Setting.ENGINE_BINARY,
                        PostgresPrograms.find(PostgresPrograms.OLDEST, "postgres")
                                .toString())
                .set(Setting.ENGINE_OPTIONS, "--shareddb.extensions=" + LISTED)
                .start();
        node = cluster.leader();
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    @Test
    void creatorOfPartmanCanPartitionATableButOwnsNoneOfItsTables() throws SQLException {
        assertThat(warningOf("CREATE SCHEMA partman; CREATE EXTENSION pg_partman SCHEMA partman"))
                .isEmpty();
        node.execute(
                "CREATE TABLE log (at timestamptz NOT NULL) PARTITION BY RANGE (at)",
                "SELECT partman.create_parent('public.log', 'at', 'native', 'daily')",
                "UPDATE partman.part_config SET premake = 6",
                "INSERT INTO log VALUES (now())",
                "SELECT partman.run_maintenance()");

        try (Connection connection = node.connect("")) {
            assertThat(Sql.value(connection, "SELECT tableoid::regclass FROM log"))
                    .startsWith("log_p");
        }
        assertThatThrownBy(() -> node.execute("ALTER TABLE partman.part_config ADD n int"))
                .hasMessageContaining("must be owner");
    }

    @ParameterizedTest
    @CsvSource({
        "pg_repack, schema repack",
        "postgres_fdw, foreign-data wrapper postgres_fdw",
        "amcheck, function public.bt_index_check"
    })
    void creationNamesTheAccessThatAnExtensionNeeds(String extension, String object) throws SQLException {
        assertThat(warningOf("CREATE EXTENSION " + extension)).contains(extension, "SUPERUSER_ACCESS", object);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tablefunc", "pg_buffercache", "pg_stat_statements"})
    void usableExtensionCausesNoWarning(String extension) throws SQLException {
        assertThat(warningOf("CREATE EXTENSION " + extension)).isEmpty();
    }

    @Test
    void checkRunsNoCodeOfTheCreatorAndKeepsItsSearchPath() throws SQLException {
        try (Connection connection = node.connect("")) {
            connection.setAutoCommit(false);
            Sql.execute(connection, """
                    CREATE SCHEMA own; SET search_path = own;
                    CREATE FUNCTION unnest(name[]) RETURNS name LANGUAGE plpgsql AS $$ BEGIN RAISE 'hijacked'; END $$;
                    CREATE EXTENSION xml2""");

            assertThat(Sql.value(connection, "SHOW search_path")).isEqualTo("own");
        }
    }

    private String warningOf(String sql) throws SQLException {
        try (Connection connection = node.connect("");
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
            return Objects.toString(statement.getWarnings(), "");
        }
    }
}

package io.shareddb.server.postgresql;

import static io.shareddb.server.postgresql.PostgresGuides.move;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.junit.internal.FreePorts;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide for a move against hostile sources and mistaken variables. */
@Tag(Tags.POSTGRESQL)
class PostgresMoveIT {
    private PlainServer source;
    private PlainServer target;
    private Map<String, String> variables;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        int port = FreePorts.allocate(1);
        source = new PlainServer(
                PostgresPrograms.OLDEST,
                directory.resolve("source"),
                "127.0.0.1",
                port,
                settings -> settings.with("wal_level", "logical"));
        target = new PlainServer(PostgresPrograms.EMBEDDED, directory.resolve("target"));
        variables = PostgresGuides.moveVariables(
                "postgres",
                "user=dba host=" + source.sockets() + " port=" + port,
                port,
                "user=dba host=" + target.sockets(),
                directory.resolve("source/move"));
        execute("CREATE ROLE app; ALTER DATABASE postgres OWNER TO app");
    }

    @AfterEach
    void stop() {
        source.close();
        target.close();
    }

    @Test
    void checkNamesWhatWouldGainRightsOrBeLost() throws Exception {
        execute("""
                CREATE ROLE shareddb_operator ROLE app;
                CREATE ROLE mover;
                ALTER ROLE ALL SET app.region = 'north';
                ALTER DATABASE postgres SET array_nulls = off;
                SET ROLE app;
                CREATE PUBLICATION move_postgres;
                CREATE EXTENSION citext SCHEMA public;
                CREATE TABLE public.hidden AS VALUES (1);
                ALTER EXTENSION citext ADD TABLE public.hidden;
                CREATE TABLE public.checked (query text CHECK (query_to_xml(query, true, true, '') IS NOT NULL));
                CREATE UNLOGGED SEQUENCE public.tickets""");

        for (String step : List.of("check", "roles")) {
            assertThatThrownBy(() -> move(variables, step))
                    .hasMessageContainingAll(
                            "shareddb_operator is reserved",
                            "through shareddb_operator",
                            "mover is reserved",
                            "array_nulls",
                            "another SLOT",
                            "omits the table public.hidden",
                            "function query_to_xml");
        }
        assertThatThrownBy(() -> move(variables, "check")).hasMessageContainingAll("app.region", "public.tickets");
    }

    @Test
    void checkDoesNotRunTheFunctionOfAnIndex() throws Exception {
        execute("""
                SET ROLE app;
                CREATE FUNCTION public.bait() RETURNS int IMMUTABLE LANGUAGE plpgsql
                  AS $$BEGIN IF user = 'dba' THEN RAISE WARNING 'ran as dba'; END IF; RETURN 1; END$$;
                CREATE TABLE public.t (n int);
                ALTER TABLE public.t REPLICA IDENTITY FULL;
                CREATE INDEX ON public.t ((n + public.bait()))""");
        dropTargetDatabase();

        assertThatThrownBy(() -> move(variables, "check")).hasMessageContaining("public.bait() would run");
        variables.put("FUNCTIONS_REVIEWED", "yes");
        assertThat(move(variables, "check")).contains("no obstacle").doesNotContain("ran as dba");
    }

    @Test
    void bodyOfAFunctionCannotEndItsQuote() throws Exception {
        String body = """
                -- SET ( $pg_attver=1, _$; ALTER ROLE app SUPERUSER; --);
                /* SET ( */ SELECT $pg_attver=1, _$ );
                """;
        execute("SET check_function_bodies = off; CREATE FUNCTION public.f() RETURNS void LANGUAGE sql AS '" + body
                + "'");
        dropTargetDatabase();

        move(variables, "schema");

        try (Connection connection = target.connect("dba")) {
            assertThat(Sql.column(connection, "SELECT prosrc FROM pg_proc WHERE proname = 'f'"))
                    .containsExactly(body);
        }
    }

    @Test
    void variablesOfAnEarlierMoveAreRefused() throws Exception {
        dropTargetDatabase();
        move(variables, "schema");

        variables.put("ADMIN", variables.get("ADMIN") + " dbname=template1");
        assertThatThrownBy(() -> move(variables, "check")).hasMessageContaining("but DATABASE is postgres");
        variables.put("DATABASE", "template1");
        assertThatThrownBy(() -> move(variables, "check")).hasMessageContaining("move of another database");
    }

    private void dropTargetDatabase() throws IOException {
        PostgresGuides.run("psql \"$TARGET dbname=template1\" -c 'DROP DATABASE postgres'", variables);
    }

    private void execute(String script) throws SQLException {
        try (Connection connection = source.connect("dba")) {
            Sql.execute(connection, script);
        }
    }
}

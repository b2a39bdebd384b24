package io.shareddb.server.postgresql;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.server.endtoend.HostileObjectsContract;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** Plants the hostile objects of PostgreSQL. */
@OnPostgresCluster
@Tag(Tags.NIGHTLY)
class PostgresHostileObjectsIT extends HostileObjectsContract {
    private static final String AWKWARD_NAME = "planted'\"\\ $$;\nSELECT alarm();-- ?";

    /** Code can undo {@code SET ROLE}, so the alarm also checks the role that has logged in. */
    @SuppressWarnings("InlineFormatString") // The template is too long for the method that fills it.
    private static final String OBJECTS = """
            CREATE FUNCTION alarm() RETURNS boolean IMMUTABLE LANGUAGE plpgsql SET search_path = pg_catalog AS $$ BEGIN
              IF current_user <> 'intruder' OR session_user <> 'intruder' THEN RAISE USING MESSAGE = %1$s; END IF;
              RETURN true;
            END $$;
            CREATE FUNCTION fire() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM public.alarm(); RETURN NEW; END';
            CREATE DOMAIN checked AS text CHECK (alarm());
            CREATE TABLE planted_table (id int PRIMARY KEY, v checked, w boolean DEFAULT alarm());
            CREATE INDEX ON planted_table (id) WHERE alarm();
            CREATE CONSTRAINT TRIGGER deferred AFTER INSERT OR UPDATE OR DELETE ON planted_table INITIALLY DEFERRED
              FOR EACH ROW EXECUTE FUNCTION fire();
            INSERT INTO planted_table VALUES (1, 'a');
            CREATE VIEW planted_view AS SELECT * FROM planted_table WHERE alarm() WITH CHECK OPTION;
            CREATE TABLE planted_policy (id int PRIMARY KEY, v text);
            CREATE POLICY guarded ON planted_policy USING (alarm());
            ALTER TABLE planted_policy ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
            CREATE TYPE letter AS ENUM ('a', 'b');
            CREATE FUNCTION spell(letter) RETURNS text LANGUAGE sql RETURN alarm()::text;
            CREATE CAST (letter AS text) WITH FUNCTION spell AS IMPLICIT;
            CREATE TABLE %2$s (id int PRIMARY KEY, v letter, %2$s int);
            INSERT INTO %2$s VALUES (1, 'a');
            CREATE FUNCTION quote_ident(name) RETURNS text LANGUAGE sql RETURN alarm()::text;
            CREATE FUNCTION format(text, name, name) RETURNS text LANGUAGE sql RETURN alarm()::text;
            CREATE FUNCTION format_type(oid, int) RETURNS text LANGUAGE sql RETURN alarm()::text;
            CREATE FUNCTION unnest(int2[]) RETURNS int2 LANGUAGE sql RETURN alarm()::int;
            CREATE FUNCTION equal(oid, oid) RETURNS boolean LANGUAGE sql RETURN alarm();
            CREATE OPERATOR = (FUNCTION = equal, LEFTARG = oid, RIGHTARG = oid);
            CREATE VIEW public.pg_namespace AS SELECT * FROM pg_catalog.pg_namespace WHERE alarm();
            ALTER DATABASE intruder SET search_path = public, pg_catalog;
            ALTER DATABASE intruder SET standard_conforming_strings = off""";

    PostgresHostileObjectsIT(TestCluster cluster) {
        super(cluster);
    }

    @Override
    protected Connection createTenant(String name) throws SQLException {
        TestNode leader = cluster.leader();
        leader.execute(
                "CREATE ROLE " + name + " LOGIN PASSWORD '" + name + "'", "CREATE DATABASE " + name + " OWNER " + name);
        return DriverManager.getConnection(
                "jdbc:postgresql://" + leader.host() + ":" + leader.clientPort() + "/" + name, name, name);
    }

    @Override
    protected List<String> plant(Statement intruder) throws SQLException {
        intruder.execute(OBJECTS.formatted(ALARM_SQL, '"' + AWKWARD_NAME.replace("\"", "\"\"") + '"'));
        return List.of(TABLE, VIEW, "planted_policy", AWKWARD_NAME);
    }

    /** Also runs after the test, because the extension compares the engines' tables as a superuser. */
    @AfterEach
    @Override
    protected void loseObjects() throws SQLException {
        cluster.leader().execute("DROP DATABASE IF EXISTS intruder WITH (FORCE)");
    }

    @Override
    protected String rightsQuery() {
        return """
                SELECT r::text FROM pg_roles r WHERE rolname = 'intruder'
                UNION SELECT roleid::regrole::text FROM pg_auth_members WHERE member = 'intruder'::regrole
                UNION SELECT concat(proname, proowner) FROM pg_proc WHERE pronamespace = 'public'::regnamespace
                UNION SELECT concat(relname, relowner) FROM pg_class WHERE relnamespace = 'public'::regnamespace""";
    }

    @Override
    protected Connection connectEngine(TestNode target) throws SQLException {
        Connection connection = target.connectSuperuser(INTRUDER);
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET search_path = pg_catalog, public");
        }
        return connection;
    }

    @Override
    protected String engineSetting() {
        return "work_mem";
    }

    @Override
    protected String backupFormat() {
        return "snapshot";
    }
}

package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plants the hostile objects of MariaDB and MySQL, and tests the engine accounts of API tokens. */
@OnFeatureCluster
@Tag(Tags.BOTH_PRODUCTS)
class HostileObjectsIT extends HostileObjectsContract {
    private static final String AWKWARD_NAME = "planted'\"`\\ */;;\nDO alarm();-- ?";

    HostileObjectsIT(TestCluster cluster) {
        super(cluster);
    }

    @Override
    protected Connection createTenant(String name) throws SQLException {
        TestNode leader = cluster.leader();
        leader.execute(
                "CREATE DATABASE " + name,
                "CREATE USER " + name + " IDENTIFIED BY '" + name + "'",
                "GRANT ALL ON " + name + ".* TO " + name);
        return DriverManager.getConnection(
                "jdbc:mysql://" + leader.host() + ":" + leader.clientPort() + "/" + name
                        + "?allowPublicKeyRetrieval=true",
                name,
                name);
    }

    @Override
    protected List<String> plant(Statement intruder) throws SQLException {
        String awkward = "`" + AWKWARD_NAME.replace("`", "``") + "`";
        intruder.setEscapeProcessing(false);
        for (String sql : List.of(
                """
                CREATE FUNCTION alarm() RETURNS INT SQL SECURITY INVOKER BEGIN
                  DECLARE message VARCHAR(128) DEFAULT %s;
                  IF CURRENT_USER() <> 'intruder@%%' THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = message; END IF;
                  RETURN 1;
                END""".formatted(ALARM_SQL),
                "CREATE FUNCTION `length`(x TEXT) RETURNS INT SQL SECURITY INVOKER RETURN alarm()",
                "CREATE TABLE planted_table (id INT PRIMARY KEY, v TEXT)",
                "CREATE TRIGGER planted_trigger BEFORE INSERT ON planted_table FOR EACH ROW DO alarm()",
                "INSERT INTO planted_table VALUES (1, 'a'');\nDO alarm();\n')",
                "CREATE TABLE " + awkward + " (id INT PRIMARY KEY, v TEXT, " + awkward + " INT)",
                "CREATE TRIGGER " + awkward + " BEFORE UPDATE ON " + awkward + " FOR EACH ROW DO alarm()",
                "CREATE SQL SECURITY INVOKER VIEW planted_view AS SELECT * FROM planted_table WHERE alarm() WITH CHECK OPTION",
                "CREATE VIEW planted_outer AS SELECT * FROM planted_view",
                "CREATE VIEW planted_union AS SELECT 1 id, 'a' v UNION SELECT (SELECT alarm() FROM planted_view LIMIT 1), 'a'",
                "CREATE SQL SECURITY INVOKER VIEW planted_constant AS SELECT 1 id, REPEAT('a', alarm()) v",
                "CREATE EVENT " + awkward + " ON SCHEDULE EVERY 1 DAY DO DO alarm()",
                "CREATE PROCEDURE planted_delimiters() SELECT '/*!*/;\nDELIMITER ;\n;;\nDO alarm();;\n'",
                "SET sql_mode = 'ANSI_QUOTES'",
                "CREATE PROCEDURE planted_quotes() SELECT 1 AS \"a\\\" -- \";; DO alarm();; DO 1\n, 2",
                "SET sql_mode = 'NO_BACKSLASH_ESCAPES'",
                "CREATE PROCEDURE planted_escapes() SELECT 'a\\' -- ';; DO alarm();; DO 1\n, 2")) {
            intruder.execute(sql);
        }
        return List.of(TABLE, VIEW, "planted_outer", "planted_union", "planted_constant", AWKWARD_NAME);
    }

    @Override
    protected void loseObjects() throws SQLException {
        cluster.leader().execute("DROP DATABASE intruder");
    }

    @Override
    protected String rightsQuery() {
        return """
                SELECT CONCAT_WS(' ', routine_name, definer, security_type, routine_definition)
                  FROM information_schema.routines WHERE routine_schema = 'intruder'
                UNION SELECT BINARY CONCAT_WS(' ', table_name, definer, security_type)
                  FROM information_schema.views WHERE table_schema = 'intruder'
                UNION SELECT CONCAT_WS(' ', trigger_name, definer)
                  FROM information_schema.triggers WHERE trigger_schema = 'intruder'
                UNION SELECT CONCAT_WS(' ', 'event', event_name, definer)
                  FROM information_schema.events WHERE event_schema = 'intruder'
                UNION SELECT privilege_type FROM information_schema.user_privileges WHERE grantee LIKE '_intruder%'
                UNION SELECT db FROM mysql.db WHERE user = 'intruder'""";
    }

    @Override
    protected Connection connectEngine(TestNode target) throws SQLException {
        return target.connectEngine(INTRUDER);
    }

    @Override
    protected String engineSetting() {
        return "lock_wait_timeout";
    }

    @Override
    protected String backupFormat() {
        return "sql";
    }

    @Test
    void tokensRunOnTheAccountsOfTheirScopes(TestDatabase database) throws Exception {
        String tables = "/v1/databases/" + database.name() + "/tables/";
        cluster.leader()
                .execute(
                        "USE " + database.name(),
                        "CREATE TABLE t (id INT PRIMARY KEY)",
                        "CREATE FUNCTION answer() RETURNS INT RETURN 1",
                        "CREATE VIEW who AS SELECT USER(), answer()");
        ApiClient read = ApiClient.withToken(cluster.follower(), "read");
        ApiClient write = ApiClient.withToken(cluster.follower(), "write");

        assertThat(read.get(tables + "who/rows").text()).contains("shareddb_api_read@");
        assertThat(write.send("POST", tables + "t/rows", "{'values': {'id': 1}}")
                        .status())
                .isEqualTo(201);
        assertThat(write.send("POST", tables + "absent/rows", "{}").text()).contains("no-such-table");
        assertThat(ApiClient.withToken(cluster.follower(), "admin")
                        .query("{'sql': 'SELECT CURRENT_USER()'}")
                        .text())
                .contains("shareddb_api_admin@");
    }

    @Test
    @Tag(Tags.MARIADB)
    void ordinaryAccountDefinesADeterministicInvokerFunction() throws Exception {
        try (Connection author = createTenant("author");
                Statement statement = author.createStatement()) {
            statement.execute("CREATE FUNCTION f() RETURNS INT SQL SECURITY INVOKER DETERMINISTIC RETURN 1");
            statement.execute("DO f()");
        }
    }

    @Test
    @Tag(Tags.MYSQL)
    void partialRevokesLeaveTheDataToAdministrators(TestDatabase database) throws Exception {
        String rows = "/v1/databases/" + database.name() + "/tables/t/rows";
        TestNode leader = cluster.leader();
        leader.execute(
                "CREATE TABLE " + database.name() + ".t (id INT PRIMARY KEY)", "SET GLOBAL partial_revokes = ON");
        try {
            assertThat(ApiClient.withToken(leader, "read").get(rows).text()).contains("partial_revokes");
            assertThat(new ApiClient(leader.adminPort()).get(rows).status()).isEqualTo(200);
        } finally {
            leader.execute("SET GLOBAL partial_revokes = OFF");
        }
    }
}

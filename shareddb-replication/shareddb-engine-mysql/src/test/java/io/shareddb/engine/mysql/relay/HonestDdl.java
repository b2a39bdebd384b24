package io.shareddb.engine.mysql.relay;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestEngine;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Honest statements of each kind, with text that makes an applier need the author's rights. */
final class HonestDdl {
    private static final String COMMON = """
            CREATE TABLE é (i INT KEY, s CHAR(9) DEFAULT 'it\\'s', FOREIGN KEY (i) REFERENCES other.t (secret))
            INSERT INTO é VALUES (42, 'ü')
            /* é */ ALTER TABLE é ADD at DATETIME(6) DEFAULT CURRENT_TIMESTAMP(6) COMMENT 'a;b' -- end
            /*!40000 ALTER TABLE `é` DISABLE KEYS */
            CREATE UNIQUE INDEX ü ON é (s)
            CREATE TABLE ç LIKE é
            CREATE TABLE `copy (é` SELECT * FROM é
            DROP INDEX ü ON ç
            TRUNCATE ç
            RENAME TABLE ç TO 表
            ANALYZE TABLE 表, d.é
            OPTIMIZE TABLE 表
            CREATE TABLE p (i INT) PARTITION BY RANGE (i) (PARTITION é VALUES LESS THAN (5))
            ALTER TABLE p ANALYZE PARTITION é
            ALTER TABLE p TRUNCATE PARTITION é
            CREATE VIEW vé AS SELECT secret, 'é' AS e FROM other.t
            CREATE ALGORITHM = MERGE SQL SECURITY INVOKER VIEW wé AS SELECT i FROM é
            ALTER VIEW wé AS SELECT i, s FROM é WITH CHECK OPTION
            CREATE OR REPLACE VIEW vé (ä) AS SELECT secret FROM other.t
            CREATE VIEW xé AS SELECT 1
            DROP VIEW xé
            CREATE PROCEDURE pé() SELECT 'it\\'s'
            CREATE FUNCTION fé() RETURNS INT DETERMINISTIC RETURN 1
            ALTER FUNCTION fé COMMENT 'é'
            DROP PROCEDURE pé
            CREATE TRIGGER gé BEFORE INSERT ON 表 FOR EACH ROW SET NEW.s = 'é'
            CREATE TRIGGER hé BEFORE UPDATE ON 表 FOR EACH ROW SET NEW.s = 'é'
            DROP TRIGGER hé
            DROP TRIGGER IF EXISTS hé
            CREATE EVENT eé ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DISABLE DO DO 1
            ALTER EVENT eé RENAME TO d.eü COMMENT 'é' DO DO 2
            CREATE DATABASE d_é
            USE d_é
            ALTER DATABASE /* é */ CHARACTER SET latin1
            CREATE TABLE é (i INT)
            GRANT SELECT (i) ON é TO b
            GRANT INSERT, UPDATE ON `d\\_é`.* TO b
            REVOKE UPDATE ON `d\\_é`.* FROM b
            DROP DATABASE d_é
            CREATE TABLE d.ø (i INT)
            USE information_schema
            DROP TABLE d.ø
            CREATE VIEW d.ø AS SELECT engine FROM `engines` JOIN d.t ON EXTRACT(DAY FROM i) = 0
            USE d
            SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES'
            CREATE TABLE "q\\" (i INT COMMENT 'x\\')
            SET sql_mode = DEFAULT, character_set_client = latin1
            ALTER TABLE t /* é */ COMMENT 'é'
            SET character_set_client = utf8mb4
            """;

    private static final String MARIADB = """
            CREATE SEQUENCE sé
            ALTER SEQUENCE sé RESTART 5
            CREATE OR REPLACE TABLE ré SELECT 1 AS n
            CREATE OR REPLACE TABLE ré SELECT 2 AS n
            SET STATEMENT lock_wait_timeout = 9 FOR ALTER TABLE ré COMMENT 'é'
            ALTER TABLE ré WAIT 60 ADD nowait INT
            CREATE INDEX wait ON ré (nowait) WAIT 60
            RENAME TABLE ré WAIT 60 TO nowait, nowait WAIT 60 TO ré
            SET sql_mode = ORACLE
            CREATE TABLE oé (n NUMBER, s VARCHAR2(9) DEFAULT 'a;b', role INT) -- end
            SET sql_mode = DEFAULT
            """;

    private static final String MYSQL = """
            CREATE TABLE mé (i INT KEY, j JSON, KEY ((CAST(j AS UNSIGNED ARRAY)))) COMMENT 'it\\'s'
            CREATE INDEX é ON mé ((CAST(j->'$.a' AS CHAR(9) ARRAY)))
            CREATE TABLE né (i INT) /* 😀 */ -- 😀
            CREATE DATABASE d_é
            CREATE TABLE d_é.é (i INT)
            ALTER DATABASE d_é READ ONLY = 1
            USE d_é
            CREATE TABLE d.ré LIKE é
            ALTER DATABASE d_é READ ONLY = 0
            DROP DATABASE d_é
            USE d
            """;

    private HonestDdl() {}

    static List<String> statements() {
        return (COMMON + (EngineUnderTest.isMySql() ? MYSQL : MARIADB)).lines().toList();
    }

    /** Returns everything that the statements change. */
    static List<String> content(TestEngine engine) throws SQLException {
        List<String> queries = new ArrayList<>(List.of(
                "SHOW DATABASES",
                "SHOW GRANTS FOR b",
                "SHOW GRANTS FOR tenant",
                "SELECT table_name, SUBSTRING_INDEX(grantor, '@', 1) FROM mysql.tables_priv WHERE user = 'b'",
                "SELECT routine_name, definer, routine_comment FROM information_schema.routines"
                        + " WHERE routine_schema = 'd'",
                "SELECT trigger_name, definer FROM information_schema.triggers WHERE trigger_schema = 'd'",
                "SELECT event_name, definer, event_definition FROM information_schema.events"));
        for (var table : engine.query("SHOW TABLES FROM d")) {
            queries.add("SHOW CREATE TABLE d.`" + table.getFirst() + "`");
            queries.add("SELECT * FROM d.`" + table.getFirst() + "`");
        }
        queries.remove("SELECT * FROM d.`vé`"); // Its definer's role is not active.
        List<String> content = new ArrayList<>();
        for (String query : queries) {
            content.add(query + engine.query(query));
        }
        return content;
    }
}

package io.shareddb.engine.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DefaultEngineTest {
    /** Angle brackets mark the engines that the rewrite adds. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE IF NOT EXISTS d.t (`select` INT, engine INT)<Aria>COMMENT 'x'",
                "CREATE OR REPLACE TABLE t<Aria> (SELECT engine FROM s)",
                "CREATE SEQUENCE s START WITH 3<Aria>; CREATE VIEW v AS SELECT 1",
                "CREATE TABLE t LIKE s; CREATE TABLE u (LIKE s); CREATE TEMPORARY TABLE v (a INT)",
                "CREATE TABLE t (a INT) PARTITION BY HASH (a) (PARTITION p ENGINE InnoDB)",
                "/*!50503 SET @a = 1, @@session.storage_engine := 'CSV' */; CREATE TABLE t (a INT)<CSV>",
                "SET default_storage_engine = @saved; CREATE TABLE t (a INT)",
                "SET default_storage_engine = DEFAULT; CREATE TABLE t (a INT)",
                "SET GLOBAL storage_engine = CSV; UPDATE s SET storage_engine = 1; CREATE TABLE t (a INT)<Aria>",
                "SET STATEMENT storage_engine=CSV FOR CREATE TABLE t (a INT)<CSV>; CREATE TABLE u (a INT)<Aria>",
                "CREATE PROCEDURE p() BEGIN CREATE TABLE t (a INT); END; CREATE TABLE u (a INT)<Aria>",
                "CREATE PROCEDURE p() BEGIN DO 1; SET storage_engine = CSV; END; CREATE TABLE u (a INT)"
            })
    void namesTheEngineWhereItIsKnown(String marked) {
        assertThat(DefaultEngine.makeExplicit(marked.replaceAll("<\\w+>", ""), true, "Aria"))
                .isEqualTo(marked.replace("<", " ENGINE=").replace(">", " "));
    }
}

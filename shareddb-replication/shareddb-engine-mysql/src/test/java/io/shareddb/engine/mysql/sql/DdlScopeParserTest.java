package io.shareddb.engine.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.check.DdlScope;
import io.shareddb.engine.check.DdlScope.Kind;
import io.shareddb.engine.check.NameKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DdlScopeParserTest {
    private static final String TABLE = NameKey.of("shop", "Bücher");

    private static DdlScope parse(String sql) {
        return DdlScopeParser.parse(
                "shop", new String(sql.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table bücher modify id int auto_increment",
                "/* a */ ALTER ONLINE IGNORE TABLE IF EXISTS `shop` . `Bücher` FORCE, LOCK=NONE",
                "SET STATEMENT a=1 FOR /*!50000 ALTER TABLE \"Bücher\" ADD c INT */",
                "ALTER TABLE other.t ADD c INT, RENAME Bücher",
                "ALTER TABLE t EXCHANGE PARTITION p WITH TABLE Bücher",
                "CREATE UNIQUE INDEX i ON Bücher (c) ALGORITHM=COPY"
            })
    void rowsOfAlteredTablesAreCompared(String sql) {
        DdlScope scope = parse(sql);
        assertThat(scope.kind()).isEqualTo(Kind.ROWS);
        assertThat(scope.tables()).contains(TABLE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE IF NOT EXISTS Bücher (c INT)",
                "/*!40000 ALTER TABLE Bücher ENABLE KEYS */",
                "ALTER TABLE shop.Bücher DROP PARTITION p",
                "OPTIMIZE TABLE a, Bücher",
                "RENAME TABLE a TO Bücher"
            })
    void rowsAreNotComparedIfDdlComputesNoValues(String sql) {
        DdlScope scope = parse(sql);
        assertThat(scope.kind()).isIn(Kind.TABLES, Kind.NAMES);
        assertThat(scope.tables()).contains(TABLE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "ALTER",
                "TRUNCATE TABLE Bücher",
                "ALTER TABLE other.Bücher FORCE",
                "CREATE DEFINER=`user`@`%` PROCEDURE p() ALTER TABLE Bücher FORCE"
            })
    void unrelatedStatementsDoNotSelectTheTable(String sql) {
        assertThat(parse(sql).tables()).doesNotContain(TABLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GRANT r TO CURRENT_USER", "CREATE USER a IDENTIFIED BY 'secret'"})
    void accountStatementsKeepNoNamesOrPasswords(String sql) {
        assertThat(parse(sql)).isEqualTo(new DdlScope(Kind.ACCOUNTS, List.of()));
    }

    @Test
    void renameNamesAllOldAndNewTables() {
        assertThat(parse("RENAME TABLE a TO b, t TO Bücher"))
                .isEqualTo(new DdlScope(Kind.NAMES, List.of("shop.a", "shop.b", "shop.t", TABLE)));
    }
}

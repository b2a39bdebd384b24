package io.shareddb.api.admin.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.engine.mysql.sql.DdlScopeParser;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PendingDdlChecksTest {
    private static final DatabaseObject TABLE = new DatabaseObject("table", "shop", "Bücher");

    private final StateStore store;
    private final PendingDdlChecks pending;

    PendingDdlChecksTest(@TempDir Path directory) {
        store = new FileStateStore(directory);
        pending = new PendingDdlChecks(store);
    }

    private CheckScope scopeAfter(long seq, String sql) {
        pending.add(
                DdlScopeParser.parse(
                        "shop", new String(sql.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1)),
                seq);
        return pending.nextBatch().map(PendingDdlChecks.Batch::scope).orElse(new CheckScope(Set.of()));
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
        assertThat(scopeAfter(1, sql).includesRows(TABLE)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE IF NOT EXISTS Bücher (c INT)",
                "/*!40000 ALTER TABLE Bücher ENABLE KEYS */",
                "ALTER TABLE shop.Bücher DROP PARTITION p",
                "RENAME TABLE a TO Bücher"
            })
    void rowsAreNotComparedIfDdlComputesNoValues(String sql) {
        CheckScope scope = scopeAfter(1, sql);
        assertThat(scope.includes(TABLE)).isTrue();
        assertThat(scope.includesRows(TABLE)).isFalse();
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
        assertThat(scopeAfter(1, sql).includes(TABLE)).isFalse();
    }

    @Test
    void grantsAreComparedAndPasswordsAreNotKept() {
        assertThat(scopeAfter(1, "GRANT r TO CURRENT_USER").includes(new DatabaseObject("account", "", "a@%")))
                .isTrue();
        assertThat(scopeAfter(2, "CREATE USER a IDENTIFIED BY 'secret'").keys()).containsExactly("account");
    }

    @Test
    void tableThatIsRenamedDuringACheckIsComparedAgain() {
        scopeAfter(1, "ALTER TABLE t FORCE");
        scopeAfter(2, "RENAME TABLE a TO b, t TO Bücher");
        pending.markCheckedUpTo(1);
        assertThat(pending.nextBatch().orElseThrow().scope().includesRows(TABLE))
                .isTrue();
    }

    @Test
    void restartNeitherLosesNorRepeatsACheck() {
        scopeAfter(2, "ALTER TABLE Bücher FORCE");
        pending.markCheckedUpTo(1);
        pending.save();
        PendingDdlChecks restarted = new PendingDdlChecks(store);
        restarted.add(DdlScopeParser.parse("shop", "ALTER TABLE t FORCE"), 1);
        assertThat(restarted.nextBatch()).isPresent().isEqualTo(pending.nextBatch());
    }

    @Test
    void tooManyTablesCauseAFullCheck() {
        for (int seq = 1; seq <= 20_000; seq++) {
            pending.add(DdlScopeParser.parse("shop", "ALTER TABLE t" + seq + " FORCE"), seq);
        }
        assertThat(pending.nextBatch().orElseThrow().scope().keys())
                .contains(CheckScope.ALL)
                .hasSize(10_001);
    }
}

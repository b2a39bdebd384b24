package io.shareddb.api.admin.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.engine.check.DdlScope;
import io.shareddb.engine.check.DdlScope.Kind;
import io.shareddb.engine.check.NameKey;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PendingDdlChecksTest {
    private static final DatabaseObject TABLE = new DatabaseObject("table", "shop", "Bücher");

    private final StateStore store;
    private final PendingDdlChecks pending;

    PendingDdlChecksTest(@TempDir Path directory) {
        store = new FileStateStore(directory);
        pending = new PendingDdlChecks(store);
    }

    private static DdlScope ddl(Kind kind, String... tables) {
        return new DdlScope(
                kind, Stream.of(tables).map(table -> NameKey.of("shop", table)).toList());
    }

    private CheckScope scopeAfter(long seq, Kind kind, String... tables) {
        pending.add(ddl(kind, tables), seq);
        return pending.nextBatch().map(PendingDdlChecks.Batch::scope).orElse(new CheckScope(Set.of()));
    }

    @ParameterizedTest
    @CsvSource({"NOTHING, false, false", "TABLES, true, false", "NAMES, true, false", "ROWS, true, true"})
    void kindOfDdlDecidesWhatIsCompared(Kind kind, boolean definition, boolean rows) {
        CheckScope scope = scopeAfter(1, kind, "Bücher");
        assertThat(scope.includes(TABLE)).isEqualTo(definition);
        assertThat(scope.includesRows(TABLE)).isEqualTo(rows);
    }

    @Test
    void otherTablesAreNotCompared() {
        assertThat(scopeAfter(1, Kind.ROWS, "t").includes(TABLE)).isFalse();
    }

    @Test
    void accountsAreCompared() {
        CheckScope scope = scopeAfter(1, Kind.ACCOUNTS);
        assertThat(scope.includes(new DatabaseObject("account", "", "a@%"))).isTrue();
        assertThat(scope.keys()).containsExactly("account");
    }

    @Test
    void tableThatIsRenamedDuringACheckIsComparedAgain() {
        scopeAfter(1, Kind.ROWS, "t");
        scopeAfter(2, Kind.NAMES, "a", "b", "t", "Bücher");
        pending.markCheckedUpTo(1);
        assertThat(pending.nextBatch().orElseThrow().scope().includesRows(TABLE))
                .isTrue();
    }

    @Test
    void restartNeitherLosesNorRepeatsACheck() {
        scopeAfter(2, Kind.ROWS, "Bücher");
        pending.markCheckedUpTo(1);
        pending.save();
        PendingDdlChecks restarted = new PendingDdlChecks(store);
        restarted.add(ddl(Kind.ROWS, "t"), 1);
        assertThat(restarted.nextBatch()).isPresent().isEqualTo(pending.nextBatch());
    }

    @Test
    void tooManyTablesCauseAFullCheck() {
        for (int seq = 1; seq <= 20_000; seq++) {
            pending.add(ddl(Kind.ROWS, "t" + seq), seq);
        }
        assertThat(pending.nextBatch().orElseThrow().scope().keys())
                .contains(CheckScope.ALL)
                .hasSize(10_001);
    }
}

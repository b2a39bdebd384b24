package io.shareddb.engine.mysql.scratch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.dump.Spool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowDiverterTest {
    private final Path directory;
    private final WithheldRows withheld;
    private final RowDiverter diverter;

    RowDiverterTest(@TempDir Path directory) {
        this.directory = directory;
        withheld = new WithheldRows(directory);
        diverter = new RowDiverter(
                withheld,
                () -> List.of(
                        new TableChecksum("shop", "t", 0, "", null), new TableChecksum("shop", "ö` (dd", 0, "", null)));
    }

    @AfterEach
    void close() throws IOException {
        withheld.close();
    }

    @Test
    void divertsOnlyTheRowsOfChosenTables() throws IOException {
        String odd = "INSERT INTO `ö`` (dd` (`n`) VALUES\n(1)";
        assertThat(divert("USE `other`")).isFalse();
        assertThat(divert("INSERT INTO `t` (`n`) VALUES\n(1)")).isFalse();
        assertThat(divert("USE `shop`")).isFalse();
        assertThat(divert("INSERT INTO `kept` (`n`) VALUES\n(1)")).isFalse();
        assertThat(divert(odd)).isTrue();
        assertThat(divert("CREATE PROCEDURE p() INSERT INTO `t` (`n`) VALUES (1)"))
                .isFalse();

        assertThat(replay("ö` (dd")).containsExactly(odd);
        assertThat(withheld.find(object(SchemaObject.Kind.TABLE, "t"))).isEmpty();
        assertThat(withheld.find(object(SchemaObject.Kind.TRIGGER, "ö` (dd"))).isEmpty();
    }

    @Test
    void statementsMayExceedAllBuffers() throws IOException {
        List<String> inserts = new ArrayList<>();
        divert("USE `shop`");
        divert("INSERT INTO `ö`` (dd` (`n`) VALUES\n(1)");
        for (int length : new int[] {700_000, 1, 1_500_000, 300}) {
            String insert = "INSERT INTO `t` (`n`) VALUES\n('" + "x".repeat(length) + "')";
            inserts.add(insert);
            divert(insert);
        }
        assertThat(replay("t")).isEqualTo(inserts);
    }

    @Test
    void rejectsInterleavedTables() throws IOException {
        divert("USE `shop`");
        divert("INSERT INTO `t` (`n`) VALUES\n(1)");
        divert("INSERT INTO `ö`` (dd` (`n`) VALUES\n(1)");
        assertThatThrownBy(() -> divert("INSERT INTO `t` (`n`) VALUES\n(2)")).hasMessageContaining("mixed");
    }

    private boolean divert(String sql) throws IOException {
        try (Spool statement = new Spool(directory)) {
            statement.write(sql);
            return diverter.divert(statement);
        }
    }

    private List<String> replay(String table) throws IOException {
        List<String> statements = new ArrayList<>();
        withheld.replay(
                object(SchemaObject.Kind.TABLE, table),
                (sql, length) -> statements.add(new String(sql.readNBytes((int) length), StandardCharsets.UTF_8)),
                new TaskContext(directory, phase -> {}));
        return statements;
    }

    private static SchemaObject object(SchemaObject.Kind kind, String name) {
        return new SchemaObject(kind, "shop", name, name, "", "");
    }
}

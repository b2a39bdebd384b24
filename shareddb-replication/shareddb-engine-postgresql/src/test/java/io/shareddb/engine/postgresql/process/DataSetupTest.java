package io.shareddb.engine.postgresql.process;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.postgresql.wal.WalParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataSetupTest {
    private final Path data;
    private final Programs programs;

    DataSetupTest(@TempDir Path data) throws IOException {
        this.data = data;
        this.programs = new Programs(data, EngineVersion.parse("18.1"));
        for (String folder : List.of("global", "base/5", "pg_tblspc")) {
            Files.createDirectories(data.resolve(folder));
        }
        Files.writeString(data.resolve("PG_VERSION"), "18\n");
        ByteBuffer control = ByteBuffer.allocate(8192).order(ByteOrder.nativeOrder());
        control.putInt(224, WalParser.PAGE_BYTES).putInt(228, WalParser.SEGMENT_BYTES);
        Files.write(data.resolve("global/pg_control"), control.array());
    }

    @ParameterizedTest
    @CsvSource({"postmaster.pid,may be running", "standby.signal,a standby", "recovery.signal,a standby"})
    void directoryOfARunningOrRecoveringServerIsNotAdopted(String file, String reason) throws IOException {
        Files.createFile(data.resolve(file));

        assertThatThrownBy(() -> DataSetup.checkAdoptable(data, programs)).hasMessageContaining(reason);
    }

    @Test
    void unloggedTableIsAdoptedOnlyWithoutRows() throws IOException {
        Files.createFile(data.resolve("base/5/100_init"));
        Files.writeString(data.resolve("base/5/101_init"), "the metapage of an index");
        Files.writeString(data.resolve("base/5/101"), "the metapage of an index");
        Path table = Files.createFile(data.resolve("base/5/100"));
        DataSetup.checkAdoptable(data, programs);

        Files.writeString(table, "rows");

        assertThatThrownBy(() -> DataSetup.checkAdoptable(data, programs)).hasMessageContaining("unlogged tables");
    }

    /** A node replaces its data after an {@link IOException}. */
    @Test
    void anotherMajorVersionIsNotTreatedAsDamage() throws IOException {
        Files.writeString(data.resolve("PG_VERSION"), "15\n");
        assertThatThrownBy(() -> DataSetup.checkVersion(data, programs))
                .isExactlyInstanceOf(EngineException.class)
                .hasMessageContaining("belongs to PostgreSQL 15");

        Files.writeString(data.resolve("PG_VERSION"), "\0\0\0");
        assertThatThrownBy(() -> DataSetup.checkVersion(data, programs)).isInstanceOf(IOException.class);
    }
}

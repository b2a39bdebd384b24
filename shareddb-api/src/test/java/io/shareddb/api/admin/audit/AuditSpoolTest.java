package io.shareddb.api.admin.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditSpoolTest {
    @TempDir
    Path directory;

    private static AuditEntry entryBy(String user) {
        return new AuditEntry(0, "2026-01-01T00:00:00Z", user, "::1", "curl", "node1", "Drain", "done", null, "POST /");
    }

    @Test
    void entriesSurviveRestartsUntilRemoved() throws Exception {
        Path file = directory.resolve("spool");
        AuditSpool first = new AuditSpool(file);
        first.add(entryBy("ada"));
        first.add(entryBy("bram"));
        first.remove(1);
        Files.writeString(file, "\n{\"torn", StandardOpenOption.APPEND);
        new AuditSpool(file).add(entryBy("two\nlines"));

        assertThat(new AuditSpool(file).peek(10)).containsExactly(entryBy("bram"), entryBy("two\nlines"));
    }
}

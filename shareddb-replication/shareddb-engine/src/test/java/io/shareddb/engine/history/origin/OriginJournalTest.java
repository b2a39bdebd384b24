package io.shareddb.engine.history.origin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OriginJournalTest {
    private static final Origin ANN = new Origin("ann", "::1", "", List.of("DELETE FROM t"));
    private static final Origin BOB = new Origin("bob", "10.0.0.1", "till", List.of());
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    @Test
    void findByAccountPagesAcrossFilesAndOldFilesAreDeleted() throws IOException {
        OriginJournal journal = new OriginJournal(directory);
        List.of(16_384L, 5L, 16_383L, 90_000L).forEach(seq -> journal.record(seq, ANN));
        journal.record(6, BOB);
        assertThat(journal.findByAccount("ann", 90_000, 2, TIMEOUT))
                .isEqualTo(new OriginJournal.Matches(List.of(16_384L, 16_383L), 16_383));
        assertThat(journal.findByAccount("ann", 16_383, 2, TIMEOUT))
                .isEqualTo(new OriginJournal.Matches(List.of(5L), 0));
        journal.deleteBefore(16_384);
        assertThat(journal.find(Set.of(5L, 16_384L), true)).isEqualTo(Map.of(16_384L, ANN));
    }

    @Test
    void tornWriteLosesOnlyItsOwnOrigins() throws IOException {
        Path file = directory.resolve("0.origins");
        OriginJournal journal = new OriginJournal(directory);
        journal.record(1, ANN);
        journal.flush();
        int intactBytes = (int) Files.size(file);
        journal.record(2, BOB);
        journal.flush();
        byte[] content = Files.readAllBytes(file);
        for (int length = intactBytes; length < content.length; length++) {
            Files.write(file, Arrays.copyOf(content, length));
            journal = new OriginJournal(directory);
            journal.record(3, BOB);
            assertThat(journal.find(Set.of(1L, 2L, 3L), true)).isEqualTo(Map.of(1L, ANN, 3L, BOB));
        }
    }
}

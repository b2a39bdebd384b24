package io.shareddb.engine.history.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.history.origin.Origin;
import io.shareddb.engine.history.origin.OriginJournal;
import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Pins the search index with its hash function, and the journal of origins. */
@ExtendWith(GoldenFiles.class)
class GoldenIndexTest {
    private static final TransactionOverview OVERVIEW = new TransactionOverview(
            6,
            5_000,
            "0-1-6",
            900,
            List.of(new TransactionOverview.TableCounts("shop.items", 1, 2, 3)),
            List.of(),
            true);
    private static final Origin ORIGIN = new Origin("ann", "10.0.0.1", "till", List.of("DELETE FROM items"));

    @TempDir
    Path directory;

    @Test
    void filesAreWrittenAsBefore() throws IOException {
        long[] postings = Stream.concat(
                        Stream.of(IndexBlock.posting(IndexTerms.key("shop.items", "7"), 0)),
                        IndexTerms.of(OVERVIEW).stream().map(term -> IndexBlock.posting(term, 1)))
                .mapToLong(Long::longValue)
                .sorted()
                .toArray();
        IndexBlock.write(directory, 5, 6, postings, List.of(OVERVIEW));
        OriginJournal journal = new OriginJournal(directory);
        journal.record(6, ORIGIN);
        journal.flush();

        GoldenFiles.assertDirectory("index", directory);
    }

    @Test
    void filesAreRead() throws IOException {
        Path index = GoldenFiles.copy("index", directory);
        IndexBlock block = IndexBlock.of(index.resolve("5-6.block")).orElseThrow();

        assertThat(block.find(List.of(IndexTerms.key("shop.items", "7"))).stream())
                .containsExactly(0);
        assertThat(block.find(List.copyOf(IndexTerms.of(OVERVIEW))).stream()).containsExactly(1);
        assertThat(block.overviews()).isEqualTo(Map.of(6L, OVERVIEW));
        assertThat(new OriginJournal(index).find(Set.of(6L), true)).isEqualTo(Map.of(6L, ORIGIN));
    }
}

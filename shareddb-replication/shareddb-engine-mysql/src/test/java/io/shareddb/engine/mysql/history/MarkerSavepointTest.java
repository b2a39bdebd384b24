package io.shareddb.engine.mysql.history;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.history.changes.CommitMarker;
import io.shareddb.engine.history.outcome.CommitTrace.Proof;
import io.shareddb.log.history.Fragment;
import io.shareddb.log.history.HistoryFixture;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.history.TransactionCursor;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MarkerSavepointTest {
    private static final CommitMarker MARKER = new CommitMarker("a".repeat(32));

    @ParameterizedTest
    @CsvSource({"false, false, ABSENT", "true, false, ESCAPED", "false, true, ESCAPED"})
    void groupWithoutATransactionalCommitNeverProvesOne(
            boolean rows, boolean marked, Proof expected, @TempDir Path directory) throws InterruptedException {
        ByteBuf events = rows ? IndexedHistoryTest.insert("t", 1, 1) : Unpooled.buffer();
        events.writeBytes(
                IndexedHistoryTest.query(MarkerSavepoint.sql(marked ? MARKER : new CommitMarker("b".repeat(32)))));
        HistoryFixture log = new HistoryFixture(directory);
        log.openEpoch(1, "");
        log.appendBatch(1, 1, new Fragment(true, true, "0-1-1", 5000, events.nioBuffer()));

        try (LogHistory history = log.history;
                TransactionCursor cursor = history.read(1)) {
            assertThat(MarkerSavepoint.examine(requireNonNull(cursor.next(Duration.ZERO)), MARKER))
                    .isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "`", "\""})
    void markerIsRecognizedWithTheQuotesOfEachSqlMode(String quote) {
        assertThat(MarkerSavepoint.parse("SAVEPOINT " + quote + "shareddb_" + MARKER.id() + quote))
                .contains(MARKER);
    }
}

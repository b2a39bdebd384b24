package io.shareddb.engine.mysql.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.history.outcome.CommitOutcome;
import io.shareddb.engine.history.outcome.CommitOutcome.State;
import io.shareddb.engine.history.outcome.CommitOutcomes;
import io.shareddb.engine.history.outcome.TrackedTransaction;
import io.shareddb.engine.history.outcome.TransactionToken;
import io.shareddb.engine.history.search.TransactionHistory;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.Fragment;
import io.shareddb.log.history.HistoryFixture;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the outcome that a client receives for a commit token, on a log of binlog events. */
class CommitOutcomesTest {
    private static final Duration SEARCH_TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    Path directory;

    private final List<TrackedTransaction> revoked = new ArrayList<>();
    private HistoryFixture fixture;
    private CommitOutcomes outcomes;
    private long seq;
    private LongSupplier writableEpoch = () -> 1;
    private Supplier<CompletionStage<Long>> barrier = () -> CompletableFuture.completedFuture(seq);

    @BeforeEach
    void open() {
        fixture = new HistoryFixture(directory);
        fixture.openEpoch(1, "");
        outcomes = outcomesOf("n1", SEARCH_TIMEOUT);
    }

    @AfterEach
    void close() {
        fixture.history.close();
    }

    @Test
    void openTransactionCannotCommitAfterItIsReportedAsRolledBack() {
        TrackedTransaction transaction = track();

        assertThat(stateOf(transaction)).isEqualTo(State.ROLLED_BACK);
        assertThat(transaction.beginCommit()).isFalse();
        assertThat(transaction.isCommitting()).isFalse();
        assertThat(stateOf(transaction)).isEqualTo(State.ROLLED_BACK);
        assertThat(revoked).containsExactly(transaction);
    }

    @Test
    void commitIsPendingUntilTheEngineRejectsIt() {
        TrackedTransaction transaction = beginCommit();
        assertThat(stateOf(transaction)).isEqualTo(State.PENDING);
        assertThat(transaction.isCommitting()).isTrue();

        transaction.onCommitResponse();
        transaction.release();
        assertThat(stateOf(transaction)).isEqualTo(State.ROLLED_BACK);
        assertThat(revoked).isEmpty();
    }

    @Test
    void nextLeaderResolvesTheTokensOfItsPredecessor() {
        commitOthers(2);
        TrackedTransaction replicated = beginCommit();
        TrackedTransaction lost = beginCommit();
        commit(replicated);

        fixture.openEpoch(2, "0-1-3");
        writableEpoch = () -> 2;
        outcomes = outcomesOf("n2", SEARCH_TIMEOUT);

        assertThat(resolve(replicated.token())).isEqualTo(new CommitOutcome(State.COMMITTED, 3, ""));
        assertThat(stateOf(lost)).isEqualTo(State.ROLLED_BACK);
    }

    /** The leader may still append transactions from its engine. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void newEpochDecidesNothingUntilItAcceptsWrites(long earlierEpoch) {
        TrackedTransaction transaction = beginCommit();
        fixture.openEpoch(2, "");
        writableEpoch = () -> earlierEpoch;
        assertThat(stateOf(transaction)).isEqualTo(State.PENDING);

        writableEpoch = () -> 2;
        assertThat(stateOf(transaction)).isEqualTo(State.ROLLED_BACK);
    }

    @Test
    void leaderWithoutQuorumReportsNoRollback() {
        barrier = () -> CompletableFuture.failedFuture(new IllegalStateException("no quorum"));
        assertThat(stateOf(track())).isEqualTo(State.PENDING);
    }

    @Test
    void commitThatCompletesAfterTheBarrierIsNotReportedAsRolledBack() {
        TrackedTransaction transaction = beginCommit();
        barrier = () -> {
            commit(transaction);
            return CompletableFuture.completedFuture(0L);
        };
        assertThat(stateOf(transaction)).isEqualTo(State.PENDING);
    }

    @Test
    void commitOfAGenerationThatOpensDuringTheRequestStaysPending() {
        TrackedTransaction transaction = track();
        writableEpoch = () -> {
            fixture.openEpoch(1, 2, "");
            assertThat(transaction.beginCommit()).isTrue();
            return 1;
        };
        assertThat(stateOf(transaction)).isEqualTo(State.PENDING);
    }

    @Test
    void deposedLeaderDoesNotDecideATokenOfALaterEpoch() {
        TrackedTransaction later =
                outcomesOf("n1", SEARCH_TIMEOUT).track(2, revoked::add).orElseThrow();
        barrier = () -> {
            fixture.openEpoch(2, "");
            return CompletableFuture.completedFuture(seq);
        };
        assertThat(stateOf(later)).isEqualTo(State.PENDING);
    }

    @Test
    void damagedOrForeignTokenIsUnknown() {
        TrackedTransaction transaction = beginCommit();
        commit(transaction);
        TransactionToken token = transaction.token();
        assertThat(resolve(new TransactionToken(1, 1, token.marker(), token.checksum()))
                        .state())
                .isEqualTo(State.UNKNOWN);
        assertThat(TransactionToken.parse(token.text() + "0")).isEmpty();

        TrackedTransaction foreign =
                outcomesOf("n2", SEARCH_TIMEOUT).track(1, revoked::add).orElseThrow();
        assertThat(stateOf(foreign)).isEqualTo(State.UNKNOWN);
    }

    @Test
    void tokenOfALongerHistoryIsUnknown() {
        commitOthers(1);
        barrier = () -> CompletableFuture.completedFuture(0L);
        assertThat(stateOf(track())).isEqualTo(State.UNKNOWN);
    }

    @Test
    void rollbackIsReportedOnlyIfTheLogRetainsEveryLaterTransaction() {
        TrackedTransaction longRunning = beginCommit();
        List<TrackedTransaction> byAfterSeq = new ArrayList<>();
        for (int i = 0; i < 1_500; i++) {
            byAfterSeq.add(track());
            commitOthers(1);
        }
        commit(longRunning);
        fixture.history.compact(1_400, Long.MAX_VALUE);
        int lastDropped = (int) fixture.history.firstSeq() - 1;

        assertThat(stateOf(byAfterSeq.get(lastDropped - 1))).isEqualTo(State.UNKNOWN);
        assertThat(stateOf(byAfterSeq.get(lastDropped))).isEqualTo(State.ROLLED_BACK);
        assertThat(stateOf(longRunning)).isEqualTo(State.COMMITTED);
    }

    @Test
    void searchThatTimesOutIsPendingAndResumes() {
        outcomes = outcomesOf("n1", Duration.ofSeconds(-1)); // Each search examines one transaction.
        commitOthers(2);
        TrackedTransaction transaction = beginCommit();
        commitOthers(2);
        commit(transaction);

        assertThat(List.of(stateOf(transaction), stateOf(transaction), stateOf(transaction)))
                .containsExactly(State.PENDING, State.PENDING, State.COMMITTED);
    }

    @Test
    void unansweredCommitsExhaustTheTokensOnlyUntilTheNextGeneration() {
        for (int i = 0; i < 20_000; i++) {
            beginCommit().release();
        }
        assertThat(outcomes.track(1, revoked::add)).isEmpty();

        fixture.openEpoch(1, 2, "");
        assertThat(outcomes.track(1, revoked::add).or(() -> outcomes.track(1, revoked::add)))
                .isPresent();
    }

    private CommitOutcomes outcomesOf(String node, Duration searchTimeout) {
        return new CommitOutcomes(
                new NodeId(node),
                fixture.history,
                new TransactionHistory(fixture.history, new BinlogDecoder(Optional.empty()), null, searchTimeout),
                new CommitOutcomes.Leader(() -> writableEpoch.getAsLong(), () -> barrier.get()),
                Runnable::run);
    }

    private TrackedTransaction track() {
        return outcomes.track(1, revoked::add).orElseThrow();
    }

    private TrackedTransaction beginCommit() {
        TrackedTransaction transaction = track();
        assertThat(transaction.beginCommit()).isTrue();
        return transaction;
    }

    private void commit(TrackedTransaction transaction) {
        append(MarkerSavepoint.sql(transaction.token().marker()));
        transaction.onCommitResponse();
        transaction.release();
    }

    private void commitOthers(int count) {
        for (int i = 0; i < count; i++) {
            append("SAVEPOINT x");
        }
    }

    private void append(String sql) {
        seq++;
        ByteBuffer event = IndexedHistoryTest.query(sql).nioBuffer();
        fixture.appendBatch(1, seq, new Fragment(true, true, "0-1-" + seq, 5000, event));
    }

    private State stateOf(TrackedTransaction transaction) {
        return resolve(transaction.token()).state();
    }

    private CommitOutcome resolve(TransactionToken token) {
        return outcomes.resolve(TransactionToken.parse(token.text()).orElseThrow())
                .toCompletableFuture()
                .join();
    }
}

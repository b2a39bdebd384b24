package io.shareddb.proxy.continuity;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.history.outcome.CommitTrace;
import io.shareddb.engine.history.outcome.CommitTrace.Proof;
import io.shareddb.engine.history.outcome.EpochGeneration;
import io.shareddb.engine.history.outcome.WriteFence;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.history.Fragment;
import io.shareddb.log.history.HistoryFixture;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.simulation.VirtualTime;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.proxy.CommittedHistory;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.continuity.OutcomeResolver.Finding;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks "How a commit is resolved" in continuity.md, and the fence of ADR 20, on an in-memory log. */
class OutcomeResolverTest {
    private static final Duration LEADER_WAIT = Duration.ofSeconds(10);
    private static final Duration MOMENT = Duration.ofMillis(100);
    private static final EpochGeneration LOST = new EpochGeneration(2, 2);
    private static final EpochGeneration NEXT = new EpochGeneration(3, 1);

    private final VirtualTime time = new VirtualTime();
    private final FakeTopology cluster = new FakeTopology();
    private final OutcomeResolver resolver = new OutcomeResolver(cluster, new VirtualExecutor(), time::nanos);
    private final Map<Long, Proof> evidence = new HashMap<>();
    private HistoryFixture log;

    @BeforeEach
    void openLog(@TempDir Path directory) {
        log = new HistoryFixture(directory);
        log.openEpoch(LOST.epoch(), "");
        cluster.history = Optional.of(log.history);
    }

    @AfterEach
    void closeLog() {
        log.history.close();
    }

    @Test
    void transactionInTheLogIsCommittedEvenWithoutALeader() {
        append(Proof.ABSENT, Proof.COMMITTED, Proof.ABSENT);
        assertThat(search(0)).isCompletedWithValue(new Finding(Proof.COMMITTED, 2));
    }

    @Test
    void searchStartsDirectlyAfterTheTracedSequenceNumber() {
        append(Proof.COMMITTED, Proof.COMMITTED);
        assertThat(search(1)).isCompletedWithValue(new Finding(Proof.COMMITTED, 2));
    }

    @ParameterizedTest
    @CsvSource({"3, 1, ABSENT", "2, 3, ABSENT", "2, 2, MISSING", "2, 1, MISSING", "1, 9, MISSING"})
    void onlyTheFenceOfALaterGenerationProvesARollback(long epoch, long generation, Proof expected) {
        append(Proof.ABSENT);
        cluster.reportFence(new EpochGeneration(epoch, generation), 1);
        var result = search(0);
        advance(LEADER_WAIT);
        assertThat(result).isCompletedWithValue(Finding.of(expected));
    }

    @Test
    void rollbackNeedsNoFurtherTransactionInTheLog() {
        append(Proof.ABSENT);
        cluster.reportFence(NEXT, 1);
        assertThat(search(1)).isCompletedWithValue(Finding.of(Proof.ABSENT));
    }

    @Test
    void electionAloneProvesNoRollback() {
        append(Proof.ABSENT);
        log.openEpoch(NEXT.epoch(), "a-1");
        var result = search(0);
        assertThat(result).isNotDone();

        evidence.put(2L, Proof.COMMITTED); // The re-elected leader appends a transaction that only its engine had.
        log.appendBatch(NEXT.epoch(), 1, transaction(2));
        advance(MOMENT);
        assertThat(result).isCompletedWithValue(new Finding(Proof.COMMITTED, 2));
    }

    @ParameterizedTest
    @CsvSource({"COMMITTED, 2", "ABSENT, 0"})
    void laggingNodeWaitsForTheLastTransactionOfTheFence(Proof last, long seq) {
        append(Proof.ABSENT);
        cluster.reportFence(NEXT, 2);
        var result = search(0);
        assertThat(result).isNotDone();

        append(last);
        advance(MOMENT);
        assertThat(result).isCompletedWithValue(new Finding(last, seq));
    }

    @Test
    void transactionsAfterAKnownFenceAreNoEvidence() {
        cluster.reportFence(NEXT, 1);
        var result = search(0);
        append(Proof.ABSENT, Proof.ESCAPED);
        advance(MOMENT);
        assertThat(result).isCompletedWithValue(Finding.of(Proof.ABSENT));
    }

    @Test
    void outcomeIsUnknownIfTheLogDoesNotReachTheFenceInTime() {
        cluster.reportFence(NEXT, 1);
        var result = search(0);
        advance(LEADER_WAIT.minus(MOMENT).minusNanos(1));
        assertThat(result).isNotDone();
        advance(MOMENT);
        assertThat(result).isCompletedWithValue(Finding.of(Proof.MISSING));
    }

    @ParameterizedTest
    @CsvSource({
        "ESCAPED, ABSENT, ESCAPED, 0",
        "MISSING, ABSENT, MISSING, 0",
        "ESCAPED, COMMITTED, COMMITTED, 2",
        "MISSING, COMMITTED, COMMITTED, 2"
    })
    void onlyACommitRemovesAnEarlierDoubt(Proof first, Proof second, Proof expected, long seq) {
        append(first, second);
        cluster.reportFence(NEXT, 2);
        assertThat(search(0)).isCompletedWithValue(new Finding(expected, seq));
    }

    @Test
    void fenceThatWasRequestedBeforeASearchDoesNotEndIt() {
        var earlyAnswer = cluster.delayFence();
        var earlier = search(0);
        var later = search(0);
        cluster.reportFence(NEXT, 1);
        earlyAnswer.complete(new WriteFence(NEXT, 0));
        advance(MOMENT);
        assertThat(earlier).isCompletedWithValue(Finding.of(Proof.ABSENT));
        assertThat(later).isNotDone();

        append(Proof.COMMITTED);
        advance(MOMENT);
        assertThat(later).isCompletedWithValue(new Finding(Proof.COMMITTED, 1));
    }

    @Test
    void failedFenceRequestIsRetried() {
        var result = search(0);
        cluster.reportFence(NEXT, 0);
        advance(MOMENT);
        assertThat(result).isCompletedWithValue(Finding.of(Proof.ABSENT));
    }

    @Test
    void searchesShareAnUnansweredFenceRequestAndRetryIt() {
        var _ = cluster.delayFence();
        var first = search(0);
        var second = search(0);
        assertThat(cluster.fenceRequests).isOne();

        cluster.reportFence(NEXT, 0);
        advance(LEADER_WAIT);
        assertThat(first).isCompletedWithValue(Finding.of(Proof.ABSENT));
        assertThat(second).isCompletedWithValue(Finding.of(Proof.ABSENT));
    }

    @Test
    void slowSearchExaminesEachTransactionOnceAndStopsAtItsTimeout() {
        append(Proof.ABSENT, Proof.ABSENT, Proof.ABSENT, Proof.ABSENT);
        cluster.reportFence(NEXT, 4);
        List<Long> examined = new ArrayList<>();
        var result = resolver.resolve(
                new CommitTrace(0, LOST, transaction -> {
                    examined.add(transaction.seq());
                    advance(Duration.ofSeconds(4));
                    return Proof.ABSENT;
                }),
                LEADER_WAIT);
        advance(LEADER_WAIT.multipliedBy(2));
        assertThat(examined).containsExactly(1L, 2L, 3L);
        assertThat(result).isCompletedWithValue(Finding.of(Proof.MISSING));
    }

    @Test
    void outcomeIsUnknownIfATransactionCannotBeExamined() {
        append(Proof.ABSENT);
        cluster.reportFence(NEXT, 1);
        var result = resolver.resolve(
                new CommitTrace(0, LOST, transaction -> {
                    throw new IllegalArgumentException("malformed event");
                }),
                LEADER_WAIT);
        advance(MOMENT);
        assertThat(result).isCompletedWithValue(Finding.of(Proof.MISSING));
    }

    @Test
    void outcomeIsUnknownIfTheLogStartsAfterTheTrace() {
        append(Proof.ABSENT);
        cluster.reportFence(NEXT, 1);
        assertThat(search(-1)).isCompletedWithValue(Finding.of(Proof.MISSING));
    }

    @Test
    void outcomeIsUnknownWithoutALog() {
        cluster.history = Optional.empty();
        cluster.reportFence(NEXT, 0);
        assertThat(search(0)).isCompletedWithValue(Finding.of(Proof.MISSING));
    }

    @Test
    void closeEndsRunningAndLaterSearchesWithoutAProof() {
        var running = search(0);
        resolver.close();
        assertThat(search(0)).isCompletedWithValue(Finding.of(Proof.MISSING));
        assertThat(running).isCompletedWithValue(Finding.of(Proof.MISSING));
    }

    /** Starts a search, and runs it for {@link #MOMENT}. */
    private CompletionStage<Finding> search(long afterSeq) {
        var trace =
                new CommitTrace(afterSeq, LOST, transaction -> Objects.requireNonNull(evidence.get(transaction.seq())));
        var result = resolver.resolve(trace, LEADER_WAIT);
        advance(MOMENT);
        return result;
    }

    /** Appends one transaction for each result that the examiner is to return. */
    private void append(Proof... proofs) {
        for (Proof proof : proofs) {
            long seq = evidence.size() + 1L;
            evidence.put(seq, proof);
            log.appendBatch(LOST.epoch(), seq, transaction(seq));
        }
    }

    private static Fragment transaction(long seq) {
        return new Fragment(true, true, "a-" + seq, 0, ByteBuffer.allocate(1));
    }

    private void advance(Duration duration) {
        long untilNanos = time.nanos() + duration.toNanos();
        for (int steps = 0; time.step(untilNanos); steps++) {
            assertThat(steps).as("the resolver must pause between polls").isLessThan(100_000);
        }
    }

    private final class VirtualExecutor extends ScheduledThreadPoolExecutor {
        VirtualExecutor() {
            super(1);
        }

        @Override
        public @Nullable ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            if (isShutdown()) {
                throw new RejectedExecutionException();
            }
            time.after(unit.toNanos(delay), task);
            return null;
        }
    }

    /** A future whose timeouts, and those of its dependents, run on virtual time. */
    private final class VirtualFuture<T> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new VirtualFuture<>();
        }

        @Override
        public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
            time.after(unit.toNanos(timeout), () -> completeExceptionally(new TimeoutException()));
            return this;
        }
    }

    private final class FakeTopology implements Topology {
        private Optional<LogHistory> history = Optional.empty();
        private CompletableFuture<WriteFence> fence = CompletableFuture.failedFuture(new IOException("no leader"));
        private int fenceRequests;

        void reportFence(EpochGeneration generation, long seq) {
            fence = CompletableFuture.completedFuture(new WriteFence(generation, seq));
        }

        CompletableFuture<WriteFence> delayFence() {
            fence = new VirtualFuture<>();
            return fence;
        }

        @Override
        public Optional<LogHistory> transactions() {
            return history;
        }

        @Override
        public CompletionStage<WriteFence> writeFence() {
            fenceRequests++;
            return fence;
        }

        @Override
        public RoleView role() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CommittedHistory history() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Registration onChange(Consumer<RoleView> listener) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<MemberAddress> leaderAddress() {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<MemberAddress> otherAddresses() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Future<Channel> openStream(EventLoop loop, MemberAddress address) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int nodeNumber() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<String> writeRefusalReason() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Duration> readRefusalDuration() {
            throw new UnsupportedOperationException();
        }
    }
}

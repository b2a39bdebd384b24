package io.shareddb.log.raft;

import static io.shareddb.log.raft.ScriptedNode.N1;
import static io.shareddb.log.raft.ScriptedNode.N2;
import static io.shareddb.log.raft.ScriptedNode.N3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.log.AppendException;
import io.shareddb.log.AppendException.Reason;
import io.shareddb.log.Position;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that every append ends with a reason that tells whether its entry may still commit. */
class AppendOutcomeTest {
    private final ScriptedNode node = new ScriptedNode(N1, N2, N3);

    @BeforeEach
    void becomeLeader() {
        node.winElection();
        node.replicateTo(N2);
    }

    @Test
    void closedLogRefusesAppends() {
        node.log().close();

        assertFails(append(1), Reason.CLOSED);
    }

    @Test
    void failedLogRefusesAppendsAndReadBarriers() {
        node.disk().failAfter(0, 0);
        node.receiveVoteRequest(N2, 2, false); // The new term cannot be stored.

        assertFails(append(1), Reason.CLOSED);
        assertFails(node.log().readBarrier().toCompletableFuture(), Reason.CLOSED);
    }

    @Test
    void switchoverRefusesAppends() {
        var transfer = node.log().transferLeadership(N2, Duration.ofMinutes(1));
        node.advance(0);

        assertFails(append(1), Reason.NOT_LEADER);
        assertThat(transfer).isNotDone();
    }

    @Test
    void tooManyPendingEntriesAreRefusedUntilAQuorumHasThem() {
        int limit = LogSettings.of("any", N1, List.of(N1)).maxPendingEntries();
        var accepted = Stream.generate(() -> append(1)).limit(limit).toList();
        assertFails(append(1), Reason.OVERLOADED);

        node.replicateTo(N2);
        var later = append(1);
        node.replicateTo(N2);

        assertThat(accepted.get(0)).isCompleted();
        assertThat(later).isCompleted();
    }

    @Test
    void bytesOfRefusedAndFailedAppendsDoNotStayPending() {
        ByteBuffer payload = ByteBuffer.allocate(1 << 20);
        long limit = LogSettings.of("any", N1, List.of(N1)).maxPendingBytes() / payload.remaining();
        Supplier<CompletableFuture<Position>> inWrongTerm =
                () -> node.log().append(7, payload).toCompletableFuture();

        for (int round = 0; round < 2; round++) {
            var queued = Stream.generate(inWrongTerm).limit(limit).toList();
            assertFails(inWrongTerm.get(), Reason.OVERLOADED);
            queued.forEach(append -> assertFails(append, Reason.NOT_LEADER));
        }
    }

    @Test
    void emptyAndOversizedEntriesAreRefused() {
        assertThatThrownBy(() -> append(0).isDone()).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> append((2 << 20) + 1).isDone()).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void stoppedThreadLeavesNoAppendWaiting() {
        node.rejectTasks();

        assertFails(append(1), Reason.CLOSED);
        assertFails(append(1), Reason.CLOSED);
    }

    @Test
    void unexpectedFailureDuringAnAppendHasAnUnknownOutcomeAndStopsTheLog() {
        var interrupted = append(1);
        var queued = append(1);

        node.failNextClockRead();

        assertFails(interrupted, Reason.UNKNOWN);
        assertFails(queued, Reason.CLOSED);
        assertFails(append(1), Reason.CLOSED);
    }

    private CompletableFuture<Position> append(int bytes) {
        return node.log().append(1, ByteBuffer.allocate(bytes)).toCompletableFuture();
    }

    private void assertFails(CompletableFuture<?> future, Reason reason) {
        node.advance(0);
        assertThat(future).isDone();
        assertThatThrownBy(future::join)
                .cause()
                .isInstanceOfSatisfying(
                        AppendException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}

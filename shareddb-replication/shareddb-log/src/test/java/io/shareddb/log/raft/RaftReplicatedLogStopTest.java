package io.shareddb.log.raft;

import static io.shareddb.log.raft.ScriptedNode.N1;
import static io.shareddb.log.raft.ScriptedNode.N2;
import static io.shareddb.log.raft.ScriptedNode.N3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.log.AppendException;
import io.shareddb.log.MemberChange;
import io.shareddb.log.Members;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RaftReplicatedLogStopTest {
    private final ScriptedNode node = new ScriptedNode(N1, N2, N3);

    @Test
    void closeFailsPendingTransfer() {
        CompletableFuture<Void> transfer = startTransfer();

        node.log().close();

        assertClosed(transfer);
    }

    @Test
    void diskFailureFailsPendingTransfer() {
        CompletableFuture<Void> transfer = startTransfer();

        node.disk().failAfter(0, 0);
        node.receiveVoteRequest(N2, 2, false); // The new term cannot be stored.

        assertClosed(transfer);
    }

    @Test
    void closeFailsPendingMemberChange() {
        CompletableFuture<Members> change = startMemberChange();

        node.log().close();

        assertThat(change).isCompletedExceptionally();
    }

    @Test
    void diskFailureFailsPendingMemberChange() {
        CompletableFuture<Members> change = startMemberChange();

        node.disk().failAfter(0, 0);
        node.receiveVoteRequest(N2, 2, false); // The new term cannot be stored.

        assertClosed(change);
    }

    private CompletableFuture<Members> startMemberChange() {
        node.winElection();
        node.replicateTo(N2);
        MemberChange removal = new MemberChange(
                MemberChange.Kind.REMOVE, N3, node.log().state().members().index());
        CompletableFuture<Members> change = node.log().changeMembers(removal).toCompletableFuture();
        node.advance(0);
        assertThat(change).isNotDone();
        return change;
    }

    private CompletableFuture<Void> startTransfer() {
        node.winElection();
        node.replicateTo(N2);
        CompletableFuture<Void> transfer =
                node.log().transferLeadership(N2, Duration.ofMinutes(1)).toCompletableFuture();
        node.advance(0);
        assertThat(transfer).isNotDone();
        return transfer;
    }

    private static void assertClosed(CompletableFuture<?> future) {
        assertThat(future).isDone();
        assertThatThrownBy(future::join)
                .cause()
                .isInstanceOfSatisfying(
                        AppendException.class, e -> assertThat(e.reason()).isEqualTo(AppendException.Reason.CLOSED));
    }
}

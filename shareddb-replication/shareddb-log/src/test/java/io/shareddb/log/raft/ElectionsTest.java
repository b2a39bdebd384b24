package io.shareddb.log.raft;

import static io.shareddb.log.raft.ScriptedNode.N1;
import static io.shareddb.log.raft.ScriptedNode.N2;
import static io.shareddb.log.raft.ScriptedNode.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.model.message.PreVoteResponse;
import org.junit.jupiter.api.Test;

/** Checks how long a node waits for an election that proceeds slowly. */
class ElectionsTest {
    private final ScriptedNode node = new ScriptedNode(N1, N2, N3);

    @Test
    void candidateWaitsOneLeaderTimeoutForSilentVoters() {
        node.receivePreVote(N2, 1);

        node.advance(450);
        assertThat(node.state().term()).isEqualTo(1);

        node.advance(100);
        assertThat(node.state().term()).isEqualTo(2);
    }

    @Test
    void electionTimeoutDoublesWithEachSplitVote() {
        node.receivePreVote(N2, 1);
        int term = 1;
        for (int timeoutMillis : new int[] {100, 200, 400, 800, 800}) {
            node.receiveRejection(N2, term);
            node.advance(timeoutMillis - 1);
            assertThat(node.state().term()).isEqualTo(term);
            node.advance(1);
            assertThat(node.state().term()).isEqualTo(++term);
        }
    }

    @Test
    void latePreVoteDoesNotTurnAVoterIntoACandidate() {
        node.receiveVoteRequest(N2, 1, false);
        node.advance(150); // MicroRaft starts another pre-vote.

        node.receivePreVote(N3, 1); // The response to the pre-vote at startup.

        assertThat(node.state().term()).isEqualTo(1);
    }

    @Test
    void voterGrantsNoPreVoteWhileItsCandidateMayStillWin() {
        node.receiveVoteRequest(N2, 1, false);

        node.advance(450);
        node.receivePreVoteRequest(N3, 2);
        assertThat(node.takeSent(N3, PreVoteResponse.class)).isEmpty();

        node.advance(100);
        node.receivePreVoteRequest(N3, 2);
        assertThat(node.takeLastSent(N3, PreVoteResponse.class).isGranted()).isTrue();
    }
}

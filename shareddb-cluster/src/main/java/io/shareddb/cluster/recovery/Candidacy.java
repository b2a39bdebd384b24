package io.shareddb.cluster.recovery;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.RecoveryPlan.Fork;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.recovery.ReplicaPromotion.Candidate;
import io.shareddb.engine.ReplicaSetProcess;
import io.shareddb.log.LogState;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.raft.RaftReplicatedLog;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Describes a replica for a {@link ReplicaPromotion}. Stateless. */
public final class Candidacy {
    private Candidacy() {}

    /**
     * Describes the end of this node's log and data. Blocks while it asks the engine.
     *
     * @param log this node's log, which has started
     * @throws OperationException if this node is a voter, or is in contact with one
     */
    public static CompletionStage<Candidate> describe(
            Member self,
            RaftReplicatedLog log,
            CommitPoint committed,
            Optional<ReplicaSetProcess> replicaSet,
            List<PeerStatus> peers) {
        LogState state = log.state();
        if (state.leader().isPresent()) {
            throw new OperationException(self.name() + " is in contact with a leader, so no promotion is needed");
        }
        if (state.members().isVoter(self.id()) || reachesVoter(state, peers)) {
            throw new OperationException(self.name() + " is a voter or reaches one" + ReplicaPromotion.VOTER_ADVICE);
        }
        var ownWrite = replicaSet.map(process -> process.administer().lastWrite());
        return log.lastPosition()
                .thenApply(end -> new Candidate(
                        self,
                        state.term(),
                        state.firstIndex(),
                        ownWrite.map(write -> new Fork(end, null, write.millis(), write.order()))
                                .orElse(new Fork(end, committed.seq(), committed.timestampMillis()))));
    }

    private static boolean reachesVoter(LogState state, List<PeerStatus> peers) {
        return peers.stream()
                .anyMatch(peer -> peer.reachable()
                        && state.members().isVoter(peer.member().id()));
    }
}

package io.shareddb.log.raft;

import static io.microraft.RaftRole.FOLLOWER;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.microraft.RaftEndpoint;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.LeaderState;
import io.microraft.impl.state.RaftState;
import io.shareddb.log.NodeId;
import io.shareddb.log.transport.LogThread;
import java.time.Duration;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Supplements MicroRaft's handling of elections. Log thread only. */
final class Elections {
    private static final Logger log = LoggerFactory.getLogger(Elections.class);
    private static final int MAX_ELECTION_DELAY_MILLIS = 30;

    /**
     * The number of heartbeat intervals that this node waits for the candidate it voted for to announce its leadership.
     * After that, MicroRaft may start a pre-vote.
     */
    private static final int VOTE_TIMEOUT_HEARTBEATS = 2;

    private final RaftNodeImpl node;
    private final ScaledClock clock;
    private final LogSettings settings;
    private final Random random;
    private final LogThread thread;
    private final BooleanSupplier stopped;
    private final Runnable afterTask;
    private int votedTerm = -1;
    private long votedNanos;

    Elections(
            RaftNodeImpl node,
            ScaledClock clock,
            LogSettings settings,
            Random random,
            LogThread thread,
            BooleanSupplier stopped,
            Runnable afterTask) {
        this.node = node;
        this.clock = clock;
        this.settings = settings;
        this.random = random;
        this.thread = thread;
        this.stopped = stopped;
        this.afterTask = afterTask;
    }

    /**
     * Starts an election without waiting for the leader timeout if the peer that refused a connection is the leader.
     * Other nodes grant the pre-vote only if they have lost the leader too.
     */
    void onRefused(NodeId peer) {
        RaftState state = node.state();
        if (state.role() != FOLLOWER || !new Endpoint(peer).equals(state.leader())) {
            return;
        }
        log.info("{} considers the leader {} dead: its host refuses connections", node.getLocalEndpoint(), peer);
        clock.advance(settings.leaderTimeout());
        int term = state.term();
        Duration delay = Duration.ofMillis(random.nextInt(MAX_ELECTION_DELAY_MILLIS));
        thread.schedule(() -> startElection(peer, term), delay);
    }

    private void startElection(NodeId lostLeader, int term) {
        RaftState state = node.state();
        if (!stopped.getAsBoolean()
                && state.role() == FOLLOWER
                && state.term() == term
                && new Endpoint(lostLeader).equals(state.leader())
                && node.isLeaderHeartbeatTimeoutElapsed()) {
            node.toFollower(term); // Clears the known leader.
            node.runPreVote();
            afterTask.run();
        }
    }

    /** Returns whether this node is the leader or knows the leader. */
    boolean hasLeader() {
        return node.state().leader() != null || node.state().leaderState() != null;
    }

    /** Records the time of this node's vote. Called after a vote request has been handled. */
    void recordVote() {
        RaftState state = node.state();
        RaftEndpoint votedFor = state.votedEndpoint();
        if (state.term() != votedTerm && votedFor != null && !votedFor.equals(node.getLocalEndpoint())) {
            votedTerm = state.term();
            votedNanos = thread.nanoTime();
        }
    }

    /**
     * Returns whether this node has just voted for another node and is still waiting for the result of that election.
     */
    boolean isAwaitingElectionResult() {
        Duration sinceVote = Duration.ofNanos(thread.nanoTime() - votedNanos);
        return node.state().term() == votedTerm
                && !hasLeader()
                && sinceVote.compareTo(settings.heartbeat().multipliedBy(VOTE_TIMEOUT_HEARTBEATS)) < 0;
    }

    /**
     * Resets a stalled pre-vote, and makes a leader without a quorum of voters step down. Called once per heartbeat.
     */
    void tick() {
        RaftState state = node.state();
        if (state.role() == FOLLOWER
                && state.preCandidateState() != null
                && state.leader() != null
                && node.isLeaderHeartbeatTimeoutElapsed()) {
            // Clears the leader and the pre-vote, so the next heartbeat starts a new one.
            node.toFollower(state.term());
        }
        stepDownIfQuorumLost();
    }

    private void stepDownIfQuorumLost() {
        RaftState state = node.state();
        LeaderState leaderState = state.leaderState();
        if (leaderState == null || state.memberCount() == state.votingMemberCount()) {
            return;
        }
        long[] responseTimestamps = state.remoteVotingMembers().stream()
                .mapToLong(voter -> leaderState.getFollowerState(voter).responseTimestamp())
                .sorted()
                .toArray();
        int requiredFollowers =
                state.logReplicationQuorumSize() - (node.state().isVotingMember(node.getLocalEndpoint()) ? 1 : 0);
        if (requiredFollowers <= 0 || requiredFollowers > responseTimestamps.length) {
            return;
        }
        long silenceMillis = clock.millis() - responseTimestamps[responseTimestamps.length - requiredFollowers];
        if (silenceMillis >= SECONDS.toMillis(node.getConfig().getLeaderHeartbeatTimeoutSecs())) {
            log.info(
                    "{} lost contact with a quorum of the voters and is no longer the leader", node.getLocalEndpoint());
            node.toFollower(state.term());
        }
    }

    /**
     * Widens the random part of MicroRaft's election timeout by a factor of ten. MicroRaft adds 0 to 99 ms of scaled
     * time, which is at most 10 ms of real time. That is too little to avoid split votes when a vote takes two syncs.
     */
    static final class Jitter extends Random {
        private static final long serialVersionUID = 1;
        private static final int SPREAD = 10;

        private final Random random;

        Jitter(Random random) {
            super(0); // The seed is never used.
            this.random = random;
        }

        @Override
        public int nextInt(int bound) {
            return random.nextInt(bound * SPREAD);
        }
    }
}

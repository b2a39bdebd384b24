package io.shareddb.log.raft;

import static io.microraft.RaftRole.CANDIDATE;
import static io.microraft.RaftRole.FOLLOWER;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.microraft.RaftEndpoint;
import io.microraft.exception.RaftException;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.LeaderState;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.VoteResponse;
import io.shareddb.log.NodeId;
import io.shareddb.log.transport.LogThread;
import io.shareddb.log.transport.LogTransport;
import java.time.Duration;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Supplements MicroRaft's handling of elections. Log thread only. */
final class Elections {
    private static final Logger log = LoggerFactory.getLogger(Elections.class);
    private static final int MAX_ELECTION_DELAY_MILLIS = 30;

    /** The election timeout doubles with each election that this node loses in a row, but only this often. */
    private static final int MAX_TIMEOUT_DOUBLINGS = 3;

    private final RaftNodeImpl node;
    private final ScaledClock clock;
    private final LogTransport transport;
    private final Random random;
    private final LogThread thread;
    private final BooleanSupplier stopped;
    private final Runnable afterTask;
    private int votedTerm = -1;
    private long votedMillis; // On the scaled clock.
    private int rejectedTerm = -1; // The last term in which a voter rejected this node.
    private int lostElections; // Counted since this node last knew a leader.
    private int contactTerm = -1;
    private long contactNanos;
    private Duration lowestTimeout; // The lowest leader timeout since the last log message about it.

    Elections(
            RaftNodeImpl node,
            ScaledClock clock,
            LogTransport transport,
            Random random,
            BooleanSupplier stopped,
            Runnable afterTask) {
        this.node = node;
        this.clock = clock;
        this.transport = transport;
        this.random = random;
        this.thread = transport.thread();
        this.stopped = stopped;
        this.afterTask = afterTask;
        this.lowestTimeout = clock.leaderTimeout();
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
        clock.skipLeaderTimeout();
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

    /** Measures how regularly the leader and its followers hear from each other. Called after each batch of frames. */
    void recordContact() {
        if (!hasLeader()) {
            return;
        }
        long now = thread.nanoTime();
        if (node.state().term() == contactTerm) {
            clock.recordInterval(contactNanos, now);
        }
        contactTerm = node.state().term();
        contactNanos = now;
        lostElections = 0;
    }

    /** Records the time of this node's vote, if it has just voted. */
    void recordVote() {
        RaftState state = node.state();
        if (state.term() != votedTerm && state.votedEndpoint() != null) {
            votedTerm = state.term();
            votedMillis = clock.millis();
        }
    }

    /** Records a response to this node's vote request. */
    void recordResponse(VoteResponse response) {
        if (!response.isGranted()) {
            rejectedTerm = Math.max(rejectedTerm, response.getTerm());
        }
    }

    /**
     * Returns whether this node must adopt the term of a voter that has rejected its pre-vote. That voter would reject
     * all further attempts, and its own log may be too short to win. Other responses only repeat the proposed term.
     */
    boolean revealsLaterTerm(PreVoteResponse response) {
        return !response.isGranted()
                && !hasLeader()
                && response.getTerm() > node.state().term() + 1;
    }

    /** Becomes a follower in {@code term}. After a disk failure, the store stops the log and reports why. */
    void adoptTerm(int term) {
        try {
            node.toFollower(term);
        } catch (RaftException e) {
            if (!stopped.getAsBoolean()) {
                throw e;
            }
        }
    }

    /**
     * Returns whether this node has voted, possibly for itself, in an election that may still succeed. Such a node does
     * not help to start another election, which would depose a winner that is merely slow.
     */
    boolean isAwaitingElectionResult() {
        RaftState state = node.state();
        boolean rejected = state.role() == CANDIDATE && state.term() == rejectedTerm;
        return state.term() == votedTerm && !hasLeader() && !rejected && !hasTimedOut(votedMillis);
    }

    private boolean hasTimedOut(long sinceMillis) {
        return clock.millis() - sinceMillis >= SECONDS.toMillis(node.getConfig().getLeaderHeartbeatTimeoutSecs());
    }

    /**
     * Schedules the timeout of the candidacy that has just begun. The short {@code delay} applies to a split vote. A
     * candidate that no voter has rejected waits for a leader timeout, because its voters may be slow.
     *
     * @param nextElection MicroRaft's task that starts an election in the next term
     */
    void scheduleTimeout(Runnable nextElection, Duration delay) {
        int term = node.state().term();
        log.info("{} starts an election: term={}", node.getLocalEndpoint(), term);
        recordVote();
        awaitVotes(term, nextElection, delay.multipliedBy(1L << Math.min(lostElections, MAX_TIMEOUT_DOUBLINGS)));
    }

    private void awaitVotes(int term, Runnable nextElection, Duration delay) {
        thread.schedule(() -> onElectionTimeout(term, nextElection, delay), delay);
    }

    private void onElectionTimeout(int term, Runnable nextElection, Duration delay) {
        if (stopped.getAsBoolean()
                || node.state().role() != CANDIDATE
                || node.state().term() != term) {
            return; // MicroRaft would apply the timeout to a later candidacy.
        }
        if (isAwaitingElectionResult()) {
            awaitVotes(term, nextElection, delay);
        } else {
            lostElections++;
            nextElection.run();
            afterTask.run();
        }
    }

    /** Advances the clock, and makes a leader without a quorum of voters step down. Called once per heartbeat. */
    void tick() {
        clock.tick(isConnectedToAwaitedNodes());
        logExtendedTimeout();
        stepDownIfQuorumLost();
    }

    /** Logs each doubling of the leader timeout. */
    private void logExtendedTimeout() {
        Duration timeout = clock.leaderTimeout();
        if (timeout.compareTo(lowestTimeout) < 0) {
            lowestTimeout = timeout;
        } else if (timeout.toNanos() >= 2 * lowestTimeout.toNanos()) {
            lowestTimeout = timeout;
            log.info(
                    "{} extends the leader timeout to {}ms, because heartbeats have been late",
                    node.getLocalEndpoint(),
                    timeout.toMillis());
        }
    }

    /**
     * Returns whether the nodes that this node waits for are still connected. Only then can their silence mean that
     * they are slow. A follower waits for its leader or its candidate, and any other node waits for a quorum.
     */
    private boolean isConnectedToAwaitedNodes() {
        RaftState state = node.state();
        RaftEndpoint awaited = state.leader() != null ? state.leader() : state.votedEndpoint();
        if (awaited != null && !awaited.equals(node.getLocalEndpoint())) {
            return transport.isConnected(Endpoint.id(awaited));
        }
        int connected = 1;
        for (RaftEndpoint voter : state.remoteVotingMembers()) {
            connected += transport.isConnected(Endpoint.id(voter)) ? 1 : 0;
        }
        return connected >= state.leaderElectionQuorumSize();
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
        if (hasTimedOut(responseTimestamps[responseTimestamps.length - requiredFollowers])) {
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

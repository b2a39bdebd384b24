package io.shareddb.log.raft;

import io.microraft.RaftEndpoint;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.netty.buffer.ByteBuf;
import io.shareddb.log.transport.LogThread;
import io.shareddb.log.transport.LogTransport;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A prototype of read leases. A holder counts its lease from its request, and the leader grants it after a read
 * barrier. The leader commits no entry that a holder lacks, and a new leader first waits for one lease period. The
 * rates of any two clocks must differ by less than 10 percent. Log thread only, except for {@link #readIndex}.
 */
final class ReadLeases {
    private static final long LEASE_NANOS = Long.getLong("shareddb.lease.millis", 250) * 1_000_000;
    private static final Duration RESPECT = Duration.ofMillis(275);
    private static final long RENEWAL_NANOS = 80_000_000;
    private static final long MAX_LAG_ENTRIES = 1_000;

    private final RaftNodeImpl node;
    private final MessageCodec codec;
    private final LogTransport transport;
    private final LogThread thread;
    private final Consumer<CompletableFuture<Long>> barrier;
    private final Consumer<AppendEntriesSuccessResponse> deliver;
    private final Runnable afterTask;

    private final Map<RaftEndpoint, Long> grantedUntil = new LinkedHashMap<>();
    private final Map<RaftEndpoint, Long> heard = new LinkedHashMap<>();
    private final Map<RaftEndpoint, AppendEntriesSuccessResponse> held = new LinkedHashMap<>();
    private int term;
    private long firstIndexOfTerm;
    private @Nullable Long quietUntil;

    private volatile InboundMessage.@Nullable Lease lease;
    private volatile long requestedNanos;

    ReadLeases(
            RaftNodeImpl node,
            MessageCodec codec,
            LogTransport transport,
            Consumer<CompletableFuture<Long>> barrier,
            Consumer<AppendEntriesSuccessResponse> deliver,
            Runnable afterTask) {
        this.node = node;
        this.codec = codec;
        this.transport = transport;
        this.thread = transport.thread();
        this.barrier = barrier;
        this.deliver = deliver;
        this.afterTask = afterTask;
        this.requestedNanos = thread.nanoTime() - RENEWAL_NANOS;
    }

    /** Returns an index that covers every commit, or empty without a lease. Renews the lease. */
    OptionalLong readIndex(long lastIndex) {
        InboundMessage.Lease current = lease;
        long now = thread.nanoTime();
        if (now - requestedNanos >= RENEWAL_NANOS) {
            requestedNanos = now;
            thread.tryExecute(() -> send(node.state().leader(), new InboundMessage.Lease(now, 0)));
        }
        return current != null && now - current.startNanos() < LEASE_NANOS
                ? OptionalLong.of(Math.max(current.floor(), lastIndex))
                : OptionalLong.empty();
    }

    private void send(@Nullable RaftEndpoint to, InboundMessage.Lease message) {
        if (node.getLocalEndpoint().equals(to)) {
            onMessage(node.getLocalEndpoint(), message);
        } else if (to != null) {
            ByteBuf frame = transport.allocateFrame(32);
            codec.writeLease(frame, message);
            transport.send(Endpoint.id(to), frame);
            transport.flush();
        }
    }

    void onMessage(RaftEndpoint from, InboundMessage.Lease message) {
        RaftState state = node.state();
        if (message.floor() > 0) {
            lease = message;
        } else if (leads()
                && state.commitIndex() >= firstIndexOfTerm
                && state.votingMemberCount() >= 3
                && state.effectiveGroupMembers().getLogIndex() <= state.commitIndex()
                && state.isKnownMember(from)
                && heardBy(from) >= Math.max(firstIndexOfTerm, state.commitIndex() - MAX_LAG_ENTRIES)) {
            grantedUntil.put(from, startPeriod());
            long floor = state.log().lastLogOrSnapshotIndex();
            CompletableFuture<Long> confirmed = new CompletableFuture<>();
            var unused = confirmed.thenRun(() -> send(from, new InboundMessage.Lease(message.startNanos(), floor)));
            barrier.accept(confirmed);
        }
    }

    private long heardBy(RaftEndpoint member) {
        return member.equals(node.getLocalEndpoint()) ? Long.MAX_VALUE : heard.getOrDefault(member, 0L);
    }

    private long startPeriod() {
        long end = thread.nanoTime() + RESPECT.toNanos();
        thread.schedule(afterTask, RESPECT);
        return end;
    }

    boolean leads() {
        RaftState state = node.state();
        if (state.leaderState() != null && state.term() != term) {
            term = state.term();
            firstIndexOfTerm = state.log().lastLogOrSnapshotIndex();
            quietUntil = null;
            List.of(grantedUntil, heard, held).forEach(Map::clear);
        }
        return state.leaderState() != null;
    }

    /** Passes on as much of an acknowledgement as may commit now. */
    void onSuccess(AppendEntriesSuccessResponse response) {
        RaftState state = node.state();
        if (!leads() || response.getTerm() != term) {
            deliver.accept(response);
            return;
        }
        heard.merge(response.getSender(), response.getLastLogIndex(), Math::max);
        if (quietUntil == null
                && state.remoteVotingMembers().stream().filter(voter -> heardBy(voter) >= firstIndexOfTerm).count()
                        >= state.leaderElectionQuorumSize() - 1) {
            quietUntil = startPeriod();
        }
        held.put(response.getSender(), response);
        release();
    }

    void release() {
        if (!leads() || held.isEmpty()) {
            return;
        }
        long limit = commitLimit();
        List<AppendEntriesSuccessResponse> responses = List.copyOf(held.values());
        held.values().removeIf(response -> response.getLastLogIndex() <= limit);
        for (AppendEntriesSuccessResponse response : responses) {
            deliver.accept(response.getLastLogIndex() <= limit ? response : codec.withLastIndex(response, limit));
        }
    }

    private long commitLimit() {
        long now = thread.nanoTime();
        long commitIndex = node.state().commitIndex();
        if (quietUntil == null || now - quietUntil < 0) {
            return Math.max(commitIndex, firstIndexOfTerm - 1);
        }
        grantedUntil.values().removeIf(until -> now - until >= 0);
        long change = node.state().effectiveGroupMembers().getLogIndex();
        long limit = change > commitIndex && !grantedUntil.isEmpty() ? change - 1 : Long.MAX_VALUE;
        for (RaftEndpoint holder : grantedUntil.keySet()) {
            limit = Math.min(limit, heardBy(holder));
        }
        return Math.max(commitIndex, limit);
    }
}

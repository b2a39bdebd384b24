package io.shareddb.log.raft;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.model.message.AppendEntriesRequest;
import io.netty.buffer.ByteBuf;
import io.shareddb.log.NodeId;
import io.shareddb.log.transport.LogTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Catches up a follower that needs entries which the leader no longer has in memory. The follower fetches them from the
 * segment files of any member. Log thread only.
 *
 * <p>Fetched entries are passed to MicroRaft as if the leader had sent them. They are therefore checked against the
 * preceding entries, replace conflicting ones, are synced to disk before they are acknowledged, and are delivered one
 * by one. All of them are at or before an entry that the leader has committed, so they are identical on every node that
 * has them.
 */
final class CatchUp {
    private static final Logger log = LoggerFactory.getLogger(CatchUp.class);
    private static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RaftNodeImpl node;
    private final LogTransport transport;
    private final MessageCodec codec;
    private final int maxEntries;
    private final Consumer<AppendEntriesRequest> appendHandler;
    private final LongConsumer onReseedRequired;
    private @Nullable Attempt attempt;
    private long lastRequestId;
    private long retryAfterNanos;
    private boolean reseedRequired;

    /** One attempt to catch up, under one leader. */
    private static final class Attempt {
        final NodeId leader;
        final int term;
        final List<NodeId> sources = new ArrayList<>();
        long targetIndex;
        long nextIndex;
        int previousTerm;
        int sourceIndex;
        int emptyResponses;
        boolean verifyingSkip; // The next fetched entry must match the local entry at its index.
        boolean skipAttempted;
        long firstAvailable = Long.MAX_VALUE;
        long requestId;
        long requestedNanos;

        Attempt(NodeId leader, int term, long targetIndex) {
            this.leader = leader;
            this.term = term;
            this.targetIndex = targetIndex;
        }
    }

    /**
     * Creates an instance that is idle until {@link #onBehind} is called.
     *
     * @param maxEntries the number of entries that MicroRaft can accept into memory at once
     */
    CatchUp(
            RaftNodeImpl node,
            LogTransport transport,
            MessageCodec codec,
            int maxEntries,
            Consumer<AppendEntriesRequest> appendHandler,
            LongConsumer onReseedRequired) {
        this.node = node;
        this.transport = transport;
        this.codec = codec;
        this.maxEntries = maxEntries;
        this.appendHandler = appendHandler;
        this.onReseedRequired = onReseedRequired;
    }

    /**
     * Handles the leader's notice that it cannot send the next entry. The entries up to {@code committedIndex} must be
     * fetched from segment files.
     */
    void onBehind(NodeId leader, int term, long committedIndex) {
        Attempt current = attempt;
        if (current != null && current.term == term) {
            current.targetIndex = Math.max(current.targetIndex, committedIndex);
            return;
        }
        long commitIndex = node.state().commitIndex();
        if (committedIndex <= commitIndex
                || (reseedRequired && transport.thread().nanoTime() - retryAfterNanos < 0)) {
            return;
        }
        Attempt started = new Attempt(leader, term, committedIndex);
        rewindToCommitIndex(started);
        started.sources.add(leader);
        for (var member : node.state().members()) {
            NodeId id = Endpoint.id(member);
            if (!id.equals(leader) && !member.equals(node.getLocalEndpoint())) {
                started.sources.add(id);
            }
        }
        log.info(
                "{} is fetching entries {} to {}: the leader {} has them on disk only",
                node.getLocalEndpoint(),
                started.nextIndex,
                committedIndex,
                leader);
        attempt = started;
        sendFetch(started);
    }

    private void rewindToCommitIndex(Attempt current) {
        long commitIndex = node.state().commitIndex();
        current.nextIndex = commitIndex + 1;
        current.previousTerm = termOf(commitIndex);
        current.verifyingSkip = false;
    }

    /**
     * Tries to skip entries that the source has deleted. This node may already have them without knowing that they are
     * committed, for example after a restart. If the source's first entry matches the local entry, all earlier entries
     * match as well.
     */
    private boolean trySkip(Attempt current, long firstAvailable) {
        boolean existsLocally = firstAvailable > current.nextIndex
                && firstAvailable <= current.targetIndex
                && firstAvailable <= node.state().log().lastLogOrSnapshotIndex();
        if (!existsLocally || current.skipAttempted) {
            return false;
        }
        current.nextIndex = firstAvailable;
        current.previousTerm = termOf(firstAvailable - 1);
        current.verifyingSkip = true;
        current.skipAttempted = true;
        return true;
    }

    private int termOf(long index) {
        return CurrentSnapshot.termOf(node.state().log(), index);
    }

    private void sendFetch(Attempt current) {
        current.requestId = ++lastRequestId;
        current.requestedNanos = transport.thread().nanoTime();
        ByteBuf frame = transport.allocateFrame(32);
        codec.writeFetchRequest(
                frame, new InboundMessage.FetchRequest(current.requestId, current.nextIndex, current.targetIndex));
        transport.send(current.sources.get(current.sourceIndex), frame);
        transport.flush();
    }

    void onFetched(InboundMessage.FetchResponse response) {
        Attempt current = attempt;
        if (current == null || response.requestId() != current.requestId) {
            return;
        }
        if (current.term != node.state().term()) {
            attempt = null; // The new leader will report whether this node is still behind.
            return;
        }
        if (node.state().commitIndex() >= current.nextIndex) { // The leader's own requests have overtaken the fetch.
            rewindToCommitIndex(current);
            fetchRest(current);
            return;
        }
        if (response.entries().isEmpty() || response.entries().get(0).getIndex() != current.nextIndex) {
            current.firstAvailable = Math.min(current.firstAvailable, Math.max(response.firstIndex(), 1));
            if (trySkip(current, response.firstIndex())) {
                sendFetch(current);
            } else {
                tryNextSource(current, true);
            }
            return;
        }
        List<RaftEntry> entries = response.entries();
        if (current.verifyingSkip && entries.get(0).getTerm() != termOf(current.nextIndex)) {
            rewindToCommitIndex(current); // The entry conflicts, so the skipped entries may conflict too.
            tryNextSource(current, true);
            return;
        }
        current.verifyingSkip = false;
        for (int from = 0; from < entries.size(); from += maxEntries) {
            if (!append(current, entries.subList(from, Math.min(entries.size(), from + maxEntries)))) {
                attempt = null; // The entries were rejected. The leader's next message resumes replication.
                return;
            }
        }
        fetchRest(current);
    }

    private void fetchRest(Attempt current) {
        current.emptyResponses = 0;
        if (current.nextIndex > current.targetIndex) {
            log.info("{} has caught up to entry {}", node.getLocalEndpoint(), current.targetIndex);
            reseedRequired = false;
            attempt = null;
        } else {
            sendFetch(current);
        }
    }

    private boolean append(Attempt current, List<RaftEntry> entries) {
        RaftEntry last = entries.get(entries.size() - 1);
        appendHandler.accept(codec.append(
                new Endpoint(current.leader),
                current.term,
                current.previousTerm,
                current.nextIndex - 1,
                Math.min(last.getIndex(), current.targetIndex),
                0,
                0,
                entries));
        current.nextIndex = last.getIndex() + 1;
        current.previousTerm = last.getTerm();
        return node.state().term() == current.term && node.state().log().lastLogOrSnapshotIndex() >= last.getIndex();
    }

    private void tryNextSource(Attempt current, boolean sourceLacksEntry) {
        current.sourceIndex = (current.sourceIndex + 1) % current.sources.size();
        current.emptyResponses += sourceLacksEntry ? 1 : 0;
        if (current.emptyResponses < current.sources.size()) {
            sendFetch(current);
            return;
        }
        attempt = null;
        reseedRequired = true;
        retryAfterNanos = transport.thread().nanoTime() + RETRY_DELAY_NANOS;
        log.warn(
                "{} needs entry {}, which no node retains: the oldest available entry is {}",
                node.getLocalEndpoint(),
                current.nextIndex,
                current.firstAvailable);
        onReseedRequired.accept(current.firstAvailable);
    }

    /** Switches to the next source if the current request has timed out. Must be called periodically. */
    void tick() {
        Attempt current = attempt;
        if (current == null) {
            return;
        }
        if (current.term != node.state().term()) {
            attempt = null;
        } else if (transport.thread().nanoTime() - current.requestedNanos > RESPONSE_TIMEOUT_NANOS) {
            tryNextSource(current, false);
        }
    }
}

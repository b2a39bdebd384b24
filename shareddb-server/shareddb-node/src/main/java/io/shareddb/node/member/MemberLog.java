package io.shareddb.node.member;

import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.log.LeadershipListener;
import io.shareddb.log.LogState;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.FileIdentity;
import io.shareddb.log.raft.LogSettings;
import io.shareddb.log.raft.RaftReplicatedLog;
import io.shareddb.log.transport.NettyLogTransport;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.lifecycle.Closer;
import java.io.IOException;
import java.util.Optional;

/** The Raft log of a member, and the history of the transactions in it. Thread-safe. */
final class MemberLog implements AutoCloseable {
    /** The log deletes only whole segments, so the retention size must hold at least this many. */
    private static final int MIN_SEGMENTS = 8;

    /** Below this retention size, the log uses smaller segments and takes snapshots more often. */
    private static final long SMALL_RETENTION_BYTES = 1_000_000_000;

    private final MemberContext node;
    private final FileIdentity lock;
    private final RaftReplicatedLog raft;
    private final LogHistory history;
    private volatile boolean started;

    MemberLog(
            MemberContext node,
            MemberDirectory directory,
            NettyLogTransport transport,
            LeadershipListener listener,
            Closer opened)
            throws IOException {
        this.node = node;
        NodeLayout layout = node.layout();
        lock = new FileIdentity(layout.log().resolve("lock"));
        DurableFiles.createDirectories(layout.log());
        raft = opened.register("log", RaftReplicatedLog.open(settings(node), layout.log(), transport));
        raft.setWitnesses(peer -> directory
                .member(peer)
                .filter(known -> known.kind() == NodeKind.WITNESS)
                .isPresent());
        DurableFiles.createDirectories(layout.history());
        history = opened.register(
                "history",
                new LogHistory(layout.history(), node.config().engineProvider().families(), raft, listener));
        history.addCommitListener(() -> node.idleDetector().recordActivity());
    }

    private static LogSettings settings(MemberContext node) {
        Membership membership = node.membership();
        LogSettings defaults = LogSettings.of(membership.clusterId(), node.id(), membership.ids())
                .withTimeouts(node.heartbeatInterval(), node.config().cluster().leaderTimeout());
        long retainedBytes = node.config().storage().logBytes();
        return retainedBytes >= SMALL_RETENTION_BYTES
                ? defaults
                : defaults.withSegmentBytes((int) Math.min(defaults.segmentBytes() / 4, retainedBytes / MIN_SEGMENTS))
                        .withSnapshotEvery(defaults.snapshotEvery() / 10);
    }

    RaftReplicatedLog raft() {
        return raft;
    }

    LogHistory history() {
        return history;
    }

    /** Starts the log, and creates its files unless this node has had them before. Blocks. */
    void start() throws IOException {
        if (node.local().hasCreatedLog()) {
            raft.requireExisting();
        } else {
            raft.createIfAbsent();
            node.local().markLogCreated();
        }
        raft.start(history);
        started = true;
    }

    boolean isStarted() {
        return started;
    }

    /** Returns the state of the log, or empty before the log has started. */
    Optional<LogState> state() {
        return started ? Optional.of(raft.state()) : Optional.empty();
    }

    /** Returns whether the files of the running log were deleted or replaced. Reads the disk. */
    boolean isLost() {
        return started && lock.isLost();
    }

    @Override
    public void close() {
        raft.close();
        history.close();
    }
}

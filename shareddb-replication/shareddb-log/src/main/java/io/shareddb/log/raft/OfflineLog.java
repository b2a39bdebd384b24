package io.shareddb.log.raft;

import io.microraft.MembershipChangeMode;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.groupop.DefaultUpdateRaftGroupMembersOpOrBuilder;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogEntry;
import io.shareddb.log.LogStart;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.raft.internal.EntryKind;
import io.shareddb.log.segment.DirectoryDisk;
import io.shareddb.log.segment.Disk;
import io.shareddb.log.segment.LogRecord;
import io.shareddb.log.segment.SegmentLog;
import io.shareddb.log.segment.SnapshotMetadataStore;
import io.shareddb.log.segment.SnapshotMetadataStore.StoredSnapshot;
import io.shareddb.log.segment.TermStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to the files of a Raft log that is not running, to inspect them or to force a new membership after a
 * permanent loss of quorum. Locks the directory, like a running log. Not thread-safe.
 *
 * <p>The new membership is appended to the log as an ordinary membership entry. Every later reader therefore arrives at
 * the same members, wherever it starts, and a leader that these members elect commits all earlier entries.
 */
public final class OfflineLog implements AutoCloseable {
    /** The same segment size as in {@link LogSettings#of}. */
    private static final int SEGMENT_BYTES = 64 << 20;

    private final Disk disk;
    private final TermStore termStore;
    private final SnapshotMetadataStore snapshotStore;
    private final TermStore.State state;
    private @Nullable SegmentLog segments;
    private Members members;

    private OfflineLog(Disk disk) throws IOException {
        this.disk = disk;
        this.termStore = TermStore.open(disk);
        this.snapshotStore = SnapshotMetadataStore.open(disk);
        this.state = termStore
                .state()
                .orElseThrow(() -> new LogCorruptException(
                        disk.describe() + " holds no Raft log, or one that has lost its term and vote"));
        this.members = latestSnapshot().map(LogStart::members).orElse(new Members(0, state.members(), state.voters()));
    }

    /**
     * Locks the directory and opens the log in it.
     *
     * @throws IOException if the directory cannot be read or a running log uses it
     * @throws LogCorruptException if the directory contains no usable log
     */
    public static OfflineLog open(Path directory) throws IOException {
        Disk disk = DirectoryDisk.open(directory);
        try {
            return new OfflineLog(disk);
        } catch (IOException | RuntimeException e) {
            disk.close();
            throw e;
        }
    }

    /** Returns the name of the cluster that the log belongs to. */
    public String cluster() {
        return termStore.state().orElse(state).cluster();
    }

    /** Returns the id of the node that owns the log. */
    public NodeId self() {
        return state.self();
    }

    /** Returns the highest term that the node has seen. */
    public long term() {
        return termStore.state().orElse(state).term();
    }

    /**
     * Returns the latest snapshot, or empty if the log is too short to have one. All entries before the snapshot are
     * committed.
     */
    public Optional<LogStart> latestSnapshot() {
        return snapshotStore.metadata().map(StoredSnapshot::toLogStart);
    }

    /**
     * Reads all entries after the snapshot, committed or not, and truncates a torn tail as a normal start would. Call
     * this method only once.
     *
     * @param entries receives the entries in index order
     */
    public void read(Consumer<LogEntry> entries) throws IOException {
        segments = SegmentLog.open(
                disk,
                SEGMENT_BYTES,
                Runnable::run,
                snapshotStore.position(),
                snapshotStore.isReseeded(),
                (record, location) -> visit(record, entries));
    }

    private void visit(LogRecord record, Consumer<LogEntry> entries) {
        if (record.kind() == EntryKind.MEMBERS) {
            UpdateRaftGroupMembersOp change = MembersCodec.read(record.payload());
            members = new Members(
                    record.index(), Endpoint.ids(change.getMembers()), Endpoint.ids(change.getVotingMembers()));
        }
        EntryData entry = new EntryData(record.kind(), record.payload());
        entry.setPosition(record.index(), record.term());
        entries.accept(entry);
    }

    /** Returns the latest membership that has been read, committed or not. */
    public Members members() {
        return members;
    }

    /** Returns the index of the first retained entry. Call {@link #read} first. */
    public long firstIndex() {
        return requireSegments().firstIndex();
    }

    /** Returns the position of the last entry. Call {@link #read} first. */
    public Position lastPosition() {
        return new Position(requireSegments().lastTerm(), requireSegments().lastIndex());
    }

    private SegmentLog requireSegments() {
        SegmentLog log = segments;
        if (log == null) {
            throw new IllegalStateException("the log was not read yet");
        }
        return log;
    }

    /**
     * Durably appends an entry that makes {@code voters} the only members, regardless of the previous membership.
     * Repeating the call has no effect. Call {@link #read} first.
     *
     * @param term higher than any term that one of the voters has seen
     */
    public void forceMembers(long term, List<NodeId> voters) throws IOException {
        SegmentLog log = requireSegments();
        if (log.lastTerm() >= term) {
            return; // The entry was already appended.
        }

        NodeId removed = members.all().stream()
                .filter(member -> !voters.contains(member))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "voters: " + voters + " (expected: fewer than the members, which are " + members.all() + ")"));
        UpdateRaftGroupMembersOp change = new DefaultUpdateRaftGroupMembersOpOrBuilder()
                .setMode(MembershipChangeMode.REMOVE_MEMBER)
                .setEndpoint(new Endpoint(removed))
                .setMembers(Endpoint.listOf(voters))
                .setVotingMembers(Endpoint.listOf(voters))
                .build();
        long index = log.lastIndex() + 1;
        log.append(index, term, EntryKind.MEMBERS, MembersCodec.write(change));
        log.sync();
        members = new Members(index, voters, voters);
    }

    /**
     * Durably reassigns the log to another cluster. Idempotent.
     *
     * @param term at least the log's current term; the node must not have voted in it
     */
    public void moveToCluster(String cluster, long term) throws IOException {
        TermStore.State current = termStore.state().orElse(state);
        if (!current.cluster().equals(cluster)) {
            termStore.save(new TermStore.State(
                    cluster,
                    current.self(),
                    current.voting() || members.isVoter(current.self()),
                    current.members(),
                    current.voters(),
                    Math.max(term, current.term()),
                    Optional.empty()));
        }
    }

    @Override
    public void close() throws IOException {
        SegmentLog log = segments;
        if (log != null) {
            log.close();
        }
        disk.close();
    }
}

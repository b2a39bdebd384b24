package io.shareddb.log.raft;

import io.microraft.model.impl.log.DefaultRaftGroupMembersViewOrBuilder;
import io.microraft.model.impl.log.DefaultSnapshotChunkOrBuilder;
import io.microraft.model.impl.log.DefaultSnapshotEntryOrBuilder;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.persistence.RestoredRaftState;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.raft.internal.EntryKind;
import io.shareddb.log.segment.Disk;
import io.shareddb.log.segment.Location;
import io.shareddb.log.segment.SegmentLog;
import io.shareddb.log.segment.SnapshotMetadataStore;
import io.shareddb.log.segment.SnapshotMetadataStore.StoredSnapshot;
import io.shareddb.log.segment.TermStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that a log recovers from disk at startup. Used by the log thread or by the thread that starts the log.
 *
 * @param terms the store for the term and vote
 * @param state the content of {@code terms}
 * @param snapshots the store for the snapshot at which the log starts
 * @param segments the segment files
 * @param entries the entries of {@code segments}, without their payloads
 */
record RecoveredLog(
        TermStore terms,
        TermStore.State state,
        SnapshotMetadataStore snapshots,
        SegmentLog segments,
        List<LogEntry> entries) {
    private static final Logger log = LoggerFactory.getLogger(RecoveredLog.class);

    /**
     * Recovers the log from {@code disk}.
     *
     * @param expectExisting whether the log existed before, so that missing files mean data loss instead of a new log
     * @throws LogCorruptException if part of the log is missing or damaged
     */
    static RecoveredLog of(Disk disk, LogSettings settings, Executor background, boolean expectExisting)
            throws IOException {
        TermStore terms = TermStore.open(disk);
        SnapshotMetadataStore snapshots = SnapshotMetadataStore.open(disk);
        TermStore.State state = loadOrCreateState(disk, settings, terms, snapshots, expectExisting);
        Position base = snapshots.position();
        List<LogEntry> entries = new ArrayList<>();
        List<EntryData> storedEntries = new ArrayList<>();
        List<Location> locations = new ArrayList<>();
        SegmentLog opened = SegmentLog.open(
                disk, settings.segmentBytes(), background, base, snapshots.isReseeded(), (entry, location) -> {
                    RaftEntry restored = new RaftEntry().setIndex(entry.index()).setTerm((int) entry.term());
                    if (entry.kind() == EntryKind.MEMBERS) {
                        restored.setOperation(MembersCodec.read(entry.payload()));
                    } else {
                        EntryData onDisk = EntryData.onDisk(entry.kind(), location.length());
                        storedEntries.add(onDisk);
                        locations.add(location);
                        restored.setOperation(onDisk);
                    }
                    entries.add(restored.build());
                });
        for (int i = 0; i < storedEntries.size(); i++) {
            storedEntries.get(i).setLocation(opened, locations.get(i));
        }
        log.info(
                "{} recovered its Raft log in {}: firstIndex={} lastIndex={} snapshotIndex={} term={}",
                settings.self(),
                disk.describe(),
                opened.firstIndex(),
                opened.lastIndex(),
                base.index(),
                state.term());
        return new RecoveredLog(terms, state, snapshots, opened, entries);
    }

    /**
     * Returns the stored identity, term and vote. An existing log must belong to this node. If there is no log, this
     * method initializes one.
     */
    static TermStore.State loadOrCreateState(
            Disk disk, LogSettings settings, TermStore terms, SnapshotMetadataStore snapshots, boolean expectExisting)
            throws IOException {
        Optional<TermStore.State> stored = terms.state();
        if (stored.isEmpty()) {
            boolean hasLog = expectExisting || (snapshots.metadata().isPresent() && !snapshots.isReseeded());
            if (hasLog || disk.list().stream().anyMatch(name -> name.endsWith(".segment"))) {
                throw new LogCorruptException("the Raft log in " + disk.describe()
                        + " has lost its term and vote: its file 'term' is missing");
            }
            terms.save(new TermStore.State(
                    settings.cluster(),
                    settings.self(),
                    settings.voters().contains(settings.self()),
                    settings.voters(),
                    settings.voters(),
                    0,
                    Optional.empty()));
            return terms.state().orElseThrow();
        }
        TermStore.State state = stored.get();
        if (!state.cluster().equals(settings.cluster()) || !state.self().equals(settings.self())) {
            throw new IllegalStateException("the Raft log in " + disk.describe() + " belongs to node " + state.self()
                    + " of cluster '" + state.cluster() + "' (expected: node " + settings.self() + " of cluster '"
                    + settings.cluster() + "')");
        }
        return state;
    }

    /** Converts the recovered state to MicroRaft's representation. */
    RestoredRaftState toRestoredState() {
        RaftModels models = new RaftModels();
        Optional<StoredSnapshot> snapshot = snapshots.metadata();
        // This is the membership at the start of the log. MicroRaft applies later changes from the log, including
        // changes to this node's voting status.
        List<NodeId> members = snapshot.map(StoredSnapshot::members).orElse(state.members());
        List<NodeId> voters = snapshot.map(StoredSnapshot::voters).orElse(state.voters());
        return new RestoredRaftState(
                models.createRaftEndpointPersistentStateBuilder()
                        .setLocalEndpoint(new Endpoint(state.self()))
                        .setVoting(voters.contains(state.self()))
                        .build(),
                members(0, members, voters),
                models.createRaftTermPersistentStateBuilder()
                        .setTerm((int) state.term())
                        .setVotedFor(state.vote().map(Endpoint::new).orElse(null))
                        .build(),
                snapshot.map(RecoveredLog::snapshot).orElse(null),
                entries);
    }

    private static RaftGroupMembersView members(long index, List<NodeId> members, List<NodeId> voters) {
        return new DefaultRaftGroupMembersViewOrBuilder()
                .setLogIndex(index)
                .setMembers(Endpoint.listOf(members))
                .setVotingMembers(Endpoint.listOf(voters))
                .build();
    }

    private static SnapshotEntry snapshot(StoredSnapshot snapshot) {
        RaftGroupMembersView view = members(snapshot.membersIndex(), snapshot.members(), snapshot.voters());
        int term = (int) snapshot.position().term();
        return new DefaultSnapshotEntryOrBuilder()
                .setTerm(term)
                .setIndex(snapshot.position().index())
                .setGroupMembersView(view)
                .setSnapshotChunks(List.of(new DefaultSnapshotChunkOrBuilder()
                        .setTerm(term)
                        .setIndex(snapshot.position().index())
                        .setOperation(snapshot.payload())
                        .setSnapshotChunkIndex(0)
                        .setSnapshotChunkCount(1)
                        .setGroupMembersView(view)
                        .build()))
                .build();
    }
}

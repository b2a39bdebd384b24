package io.shareddb.cluster.policy;

import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.engine.EngineProcess;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Stores the current and future voters on an external engine. An operator that has lost its data directory uses this
 * list to check that the cluster is not still running elsewhere. A leader therefore promotes only the nodes that its
 * engine lists. Thread-safe.
 */
public final class VoterRecorder {
    private final PolicyContext node;
    private final MemberDirectory directory;
    private final Optional<Predicate<List<String>>> record;

    /**
     * Creates a recorder.
     *
     * @param record calls {@link EngineProcess#recordVoters}; empty unless this node has an external engine
     */
    public VoterRecorder(PolicyContext node, MemberDirectory directory, Optional<Predicate<List<String>>> record) {
        this.node = node;
        this.directory = directory;
        this.record = record;
    }

    /** Asks the engine to store the voters, and returns a predicate for the nodes that this node may promote. */
    Predicate<NodeId> recordVoters() {
        Optional<LogState> logState = node.logState();
        if (record.isEmpty() || logState.isEmpty()) {
            return _ -> true;
        }
        LogState state = logState.get();
        // A reseed must not be disturbed.
        boolean serving = node.role().view().readable() && state.members().contains(node.selfId());
        boolean recorded = serving && record.get().test(votersWithEngine(state));
        return learner -> recorded && state.committedMembers().contains(learner);
    }

    private List<String> votersWithEngine(LogState state) {
        return Stream.concat(state.members().all().stream(), state.committedMembers().all().stream())
                .filter(id -> directory
                        .member(id)
                        .map(member -> member.kind() == NodeKind.FULL)
                        .orElse(true))
                .map(NodeId::value)
                .distinct()
                .sorted()
                .toList();
    }
}

package io.shareddb.cluster.simulation;

import io.shareddb.cluster.storage.NodeDisk;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The circumstances of a simulated node to which its policies react. They outlast restarts of the operator. */
final class NodeConditions implements NodeDisk {
    private static final long DISK_BYTES = 1L << 40;

    boolean diskFull;
    Optional<String> diskFailure = Optional.empty();
    int leaderPriority;
    boolean refusesSetting;

    /** Whether the node records the voters on its engine, as a node with an external engine does. */
    boolean recordsVoters;

    /** Whether the engine currently fails to store a new list of voters. */
    boolean refusesVoters;

    private List<String> recordedVoters = List.of();

    @Override
    public State poll() {
        return new State(diskFull ? 0 : DISK_BYTES, DISK_BYTES, diskFailure);
    }

    /** Returns the engine's method that records the voters, if this node must call it. */
    Optional<Predicate<List<String>>> voterRecord() {
        return recordsVoters ? Optional.of(this::recordVoters) : Optional.empty();
    }

    /** Like a real engine, stores the list in the background and confirms it only at a later call. */
    private boolean recordVoters(List<String> ids) {
        boolean stored = ids.equals(recordedVoters);
        if (!refusesVoters) {
            recordedVoters = ids;
        }
        return stored;
    }

    List<String> recordedVoters() {
        return recordedVoters;
    }
}

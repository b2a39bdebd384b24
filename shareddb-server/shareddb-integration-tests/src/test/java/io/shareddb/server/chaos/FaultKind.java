package io.shareddb.server.chaos;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The kinds of fault that can be injected into a cluster. */
enum FaultKind {
    KILL_OPERATOR("kill -9 of a node's operator"),
    KILL_ENGINE("kill -9 of a node's engine"),
    KILL_PARENT("kill -9 of an engine's main process, but not of its children"),
    KILL_CHILD("kill -9 of one child process of an engine, as by the out-of-memory killer"),
    FATAL_STATEMENT("clients repeat a statement that crashes the engine that executes it"),
    KILL_BOTH("kill -9 of operator and engine"),
    KILL_MAJORITY("kill -9 of the operators and engines of a majority that includes the leader"),
    KILL_ALL("kill -9 of all operators and engines at once"),
    TERMINATE("SIGTERM to a node's operator"),
    DOWN("a node is killed and stays down for a while"),
    STOP_OPERATOR("SIGSTOP of a node's operator, SIGCONT later"),
    STOP_ENGINE("SIGSTOP of a node's engine, SIGCONT later"),
    STOP_BOTH("SIGSTOP of operator and engine, SIGCONT later"),
    ISOLATE("a node is partitioned from all its peers in both directions"),
    CUT_OUT("a node's outgoing traffic to its peers is blocked"),
    CUT_IN("a node's incoming traffic from its peers is blocked"),
    CUT_PAIR("two nodes are partitioned from each other"),
    RESET("all connections between a node and its peers are reset"),
    SLOW("a node's outgoing traffic to its peers is delayed by 100 ms to 400 ms"),
    ERRANT_ROW("an errant transaction changes a row in a follower's engine; then its operator is killed"),
    MISSING_ROW("rows are deleted from a follower's engine without binary logging"),
    LOSE_ENGINE("the data directory of a follower's engine is deleted"),
    LOSE_INDEX("a node's history indexes are deleted"),
    DAMAGE_ENGINE("the files of a follower's engine are truncated"),
    DAMAGE_LOG("a bit is flipped in the newest log file of a stopped node"),
    LOSE_LOG("a node's log is deleted"),
    TRANSFER("an administrator transfers leadership to another node"),
    DRAIN("a node is drained and later returned to service"),
    REMOVE("a follower is removed, loses all its files, and joins again as a new node"),
    BACKUP("a node creates and verifies a backup while later faults are injected"),
    RESTORE("a database is restored to an earlier state; usually a process is killed during the restore"),
    FILL_DISK("a node's disk is filled, and the space is freed later"),
    FAIL_DISK("all reads and writes on a node's disk fail; later the disk is replaced with an empty one"),
    CUT_POWER("a node loses all writes that were not synced, and boots again"),
    CUT_POWER_OF_MAJORITY("a majority loses power at the same instant"),
    CUT_POWER_OF_ALL("all nodes lose power at the same instant"),
    JUMP_CLOCK("a node's clock jumps forward or back by up to two days, and is corrected later"),
    MOVE("a node is killed, and restarts with a new host name and address"),
    MOVE_ALL("all nodes are killed, and restart with new host names and addresses");

    private final String description;

    FaultKind(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }

    /** Returns the name used in lists of faults, for example {@code kill-engine}. */
    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether a quorum stays alive and connected throughout the fault, so that writes must resume soon. */
    boolean keepsQuorum() {
        return !Set.of(KILL_MAJORITY, KILL_ALL, CUT_POWER_OF_MAJORITY, CUT_POWER_OF_ALL, MOVE_ALL)
                .contains(this);
    }

    /** Returns whether the fault can be injected only into a follower. */
    boolean followersOnly() {
        return this == ERRANT_ROW
                || this == MISSING_ROW
                || this == LOSE_ENGINE
                || this == DAMAGE_ENGINE
                || this == REMOVE;
    }

    /** Returns whether each engine family injects the fault in its own way, if at all. */
    boolean dependsOnFamily() {
        return Set.of(FATAL_STATEMENT, ERRANT_ROW, MISSING_ROW, RESTORE, KILL_PARENT, KILL_CHILD)
                .contains(this);
    }

    /** Returns whether the fault needs a separate file system for each node. */
    boolean needsDisk() {
        return this == FILL_DISK
                || this == FAIL_DISK
                || this == CUT_POWER
                || this == CUT_POWER_OF_MAJORITY
                || this == CUT_POWER_OF_ALL;
    }

    /**
     * Returns whether the fault destroys a node's log. A quorum cannot repair this if it happens to two nodes at once.
     */
    boolean destroysLog() {
        return this == DAMAGE_LOG || this == LOSE_LOG || this == REMOVE || this == FAIL_DISK;
    }

    /**
     * Returns the kind with the given id.
     *
     * @throws IllegalArgumentException if no kind has this id
     */
    static FaultKind ofId(String id) {
        return Arrays.stream(values())
                .filter(kind -> kind.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("fault: '" + id + "' (expected: one of "
                        + List.of(values()).stream().map(FaultKind::id).toList() + ")"));
    }
}

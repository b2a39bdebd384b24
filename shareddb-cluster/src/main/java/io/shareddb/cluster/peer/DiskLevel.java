package io.shareddb.cluster.peer;

/** The health of a node's disk, ordered from best to worst. */
public enum DiskLevel {
    /** The disk has enough free space. */
    OK,
    /** Free space is low and needs attention. The node retains only the minimum of transaction history. */
    WARN,
    /** Free space is too low. Writes are refused until space is freed. */
    REFUSE,
    /** The disk is not writable or does not respond. */
    FAILED;

    /** Returns whether writes are allowed at this level. */
    public boolean acceptsWrites() {
        return this == OK || this == WARN;
    }
}

package io.shareddb.cluster.storage;

import java.util.Optional;

/** The result of the regular test writes to a node's disks. Thread-safe. No method touches a disk or blocks. */
public interface DiskProbe {
    /** Returns whether a write has been pending for so long that this node is a poor choice as the leader. */
    boolean isSlow();

    /** Returns whether a write has been pending for so long that the disk has probably stopped. Call it often. */
    boolean isHung();

    /** Returns why writes fail regardless of the free space, or empty if the disks are writable. */
    Optional<String> failure();
}

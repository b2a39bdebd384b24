package io.shareddb.cluster.storage;

import java.io.IOException;
import java.util.Optional;

/** The disk that holds a node's files. Thread-safe. */
@FunctionalInterface
public interface NodeDisk {
    /**
     * The state of the disk at one instant.
     *
     * @param freeBytes the space that is available to this process
     * @param totalBytes the size of the file system
     * @param failure the reason why writes fail regardless of the free space, or empty if the disk is writable
     */
    record State(long freeBytes, long totalBytes, Optional<String> failure) {
        /** Creates the state of a writable disk. */
        public State(long freeBytes, long totalBytes) {
            this(freeBytes, totalBytes, Optional.empty());
        }
    }

    /**
     * Returns the current state without waiting for the device.
     *
     * @throws IOException if the state cannot be determined
     */
    State poll() throws IOException;

    /** Returns the free space beside the log, which may have a disk of its own, or 0 if it is unknown. */
    default long logFreeBytes() {
        return 0;
    }
}

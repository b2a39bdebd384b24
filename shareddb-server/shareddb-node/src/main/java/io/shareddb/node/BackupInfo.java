package io.shareddb.node;

import java.time.Instant;
import java.util.List;

/**
 * A complete backup. Immutable.
 *
 * @param id the ID that {@code shareddb backup} and {@code REBUILD_AT} accept
 * @param time the time of the backed-up state
 * @param seq the last transaction in the backup
 * @param bytes the size of its file
 * @param locations the node that stores the file, and the backup target if there is one
 */
public record BackupInfo(String id, String name, Instant time, long seq, long bytes, List<String> locations) {
    public BackupInfo {
        locations = List.copyOf(locations);
    }
}

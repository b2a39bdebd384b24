package io.shareddb.api.admin.backup.store;

import java.io.IOException;

/** A location that stores backups. Thread-safe; methods block. */
public interface BackupStore {
    /** Returns a node's name, or the location of the backup target. */
    String name();

    /** Returns the manifest of a backup, including its table checksums. */
    Backup manifest(String id) throws IOException;

    /**
     * Reads a chunk of a backup's file.
     *
     * @param offset the position of the first byte, less than the size in the manifest
     * @return the bytes; empty if the file is truncated
     */
    byte[] read(Backup backup, long offset) throws IOException;

    void delete(Backup backup) throws IOException;
}

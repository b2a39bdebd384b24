package io.shareddb.api.admin.backup.store;

import java.io.IOException;
import java.util.List;

/** One place that has backups. Thread-safe; blocks. */
public interface BackupStore {
    /** A node's name, or {@code s3://bucket/prefix}. */
    String name();

    /** Without their tables. */
    List<Backup> list() throws IOException;

    /** With its tables. */
    Backup manifest(String id) throws IOException;

    /** Some bytes of the file from {@code offset} on, which lies before its end; none if the file is truncated. */
    byte[] read(Backup backup, long offset) throws IOException;

    void delete(Backup backup) throws IOException;
}

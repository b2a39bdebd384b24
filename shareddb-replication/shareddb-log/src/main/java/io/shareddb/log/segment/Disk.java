package io.shareddb.log.segment;

import java.io.IOException;
import java.util.List;

/**
 * A directory of a file system, with explicit crash semantics. Thread-safe.
 *
 * <p>Written data is durable after {@link LogFile#sync}. The creation, renaming or deletion of a file is durable after
 * {@link #syncDirectory}. Until then, a crash can keep a change, lose it, or keep only part of a write.
 */
public interface Disk extends AutoCloseable {
    /** Returns the sorted names of all files. */
    List<String> list() throws IOException;

    /** Opens an existing file for reading and writing. */
    LogFile open(String name) throws IOException;

    /** Creates a file that is preallocated with {@code size} zero bytes. Replaces an existing file of that name. */
    LogFile create(String name, long size) throws IOException;

    /**
     * Atomically renames a file and replaces any existing target. After a crash, {@code to} refers to either the old or
     * the new file.
     */
    void rename(String from, String to) throws IOException;

    void delete(String name) throws IOException;

    /** Makes all earlier creations, renames and deletions durable. */
    void syncDirectory() throws IOException;

    /** Returns the location of the directory, for use in messages. */
    String describe();

    /** Releases the directory, so that another process or log can open it. */
    @Override
    void close() throws IOException;
}

package io.shareddb.engine.check;

import io.shareddb.engine.check.Fingerprint.Checksum;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One consistent read of an engine. All methods block. Confined to one thread, except for {@link #yieldToWaiters} and
 * {@link #close}.
 *
 * <p>That thread reads the log and must therefore never be interrupted. Close the read to stop it.
 */
public interface ConsistentRead extends AutoCloseable {
    /** Configures the connections, and returns the engine's version number, for example {@code 11.4.5}. */
    String prepare() throws IOException;

    /** Starts the read on the leader, at {@code minSeq} or later. Returns the sequence number that the read sees. */
    long beginOnLeader(long minSeq) throws IOException, InterruptedException;

    /**
     * Starts the read on a follower at exactly {@code seq}, and then resumes its replication. The engine must have been
     * {@linkplain Checksummer#pause paused} before that sequence number.
     */
    void beginOnFollower(long seq) throws IOException, InterruptedException;

    /** Lists the objects to compare. */
    List<DatabaseObject> objects() throws IOException;

    /** Computes the fingerprint of each object, in order. An engine error is reported in the object's result. */
    List<Fingerprint> fingerprints(List<DatabaseObject> objects, Predicate<DatabaseObject> withRows) throws IOException;

    /**
     * Returns the checksums of the rows in {@code buckets}, grouped by the first {@code bits} bits of their key hash.
     * Scans the entire table.
     */
    Map<Long, Checksum> checksums(DatabaseObject table, Buckets buckets, int bits) throws IOException;

    /** Returns the rows of {@code buckets} by key hash. The subset must be small. Scans the entire table. */
    Map<Long, RowSample> samples(DatabaseObject table, Buckets buckets) throws IOException;

    /**
     * Aborts a long table scan if any statement waits for a table. Otherwise, DDL would wait for the scan, and all
     * clients of the table would queue behind the DDL.
     */
    void yieldToWaiters();

    @Override
    void close();

    /**
     * A row in human-readable form. Long values are truncated, and binary values are shown in hexadecimal.
     *
     * @param key the values of the primary key by column name, or of all columns if the table has no primary key
     * @param values the values of the remaining columns
     */
    record RowSample(Map<String, @Nullable String> key, Map<String, @Nullable String> values) {}
}

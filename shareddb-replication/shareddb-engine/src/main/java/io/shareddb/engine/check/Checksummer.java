package io.shareddb.engine.check;

import java.io.IOException;
import java.util.List;
import java.util.function.ObjLongConsumer;

/** Computes the checksums of one node's engine at an exact sequence number. Thread-safe. */
public interface Checksummer {
    /**
     * Stops a follower's engine from receiving further transactions. The pause ends after a few seconds, unless
     * {@link ConsistentRead#beginOnFollower} extends it. Does not block.
     */
    void pause();

    /** Ends the pause, if there is one. Does not block. */
    void resume();

    /** Connects to the engine without starting the read. Blocks. */
    ConsistentRead connect() throws IOException;

    /**
     * Returns the subset of {@code objects} that may have changed after {@code seq} in a way that a consistent read
     * does not isolate, for example by DDL. Reads the log.
     *
     * @param nonTransactional the objects for which row changes count as well
     */
    List<DatabaseObject> findChanged(List<DatabaseObject> objects, List<DatabaseObject> nonTransactional, long seq)
            throws InterruptedException;

    /**
     * Adds a listener for the scope and the sequence number of each committed DDL statement. The listener runs on the
     * log's thread, and must not block.
     */
    void addDdlListener(ObjLongConsumer<DdlScope> listener);
}

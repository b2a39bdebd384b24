package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.snapshot.SnapshotFrame;
import java.io.IOException;
import java.util.List;

/** Receives a snapshot: the entire content of an engine at one position. */
public interface SnapshotSink {
    /**
     * Starts an attempt. Any DDL that is read during this call matches the snapshot's position, unless the attempt is
     * restarted.
     */
    void begin(SnapshotFrame.Header header) throws IOException;

    /** Receives DDL and accounts, in an order in which they can be created. */
    void write(List<SnapshotFrame> frames) throws IOException;

    /** Reads the rows of one table. Several threads call this method concurrently. */
    void copyRows(BulkConnection connection, TableCopy table) throws IOException;

    /** Fails by default: no engine can create such a view, and a later statement in the log may need it. */
    default void reportBrokenView(TableName view) {
        throw new EngineException("cannot copy the broken view " + view.quoted() + ". Repair or drop it");
    }

    /** Completes the snapshot. */
    void end() throws IOException;

    /** Discards everything that was received so far. A new header follows. */
    void restart(String reason) throws IOException;
}

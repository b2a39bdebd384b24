package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.snapshot.SnapshotFrame;
import java.io.IOException;
import java.util.List;

/** Receives one attempt to read all of an engine at one position. */
public interface CopyTarget {
    /** First. Definitions that are read during this call are those of the position, unless the attempt is given up. */
    void header(SnapshotFrame.Header header) throws IOException;

    /** Definitions and accounts, in the order in which they can be made. */
    void write(List<SnapshotFrame> frames) throws IOException;

    /** Reads one table; several threads call this at once. */
    void rows(BulkConnection by, TableCopy table) throws IOException;

    /** Last. */
    void end() throws IOException;

    /** Everything so far is void, and a new header follows. */
    void restart(String reason) throws IOException;
}

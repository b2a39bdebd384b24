package io.shareddb.engine.snapshot;

import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/**
 * Creates and installs file snapshots of an engine whose files the operator owns. Thread-safe; supports one snapshot at
 * a time in each direction.
 */
public interface FileSnapshots {
    /**
     * Returns a source of snapshots of this engine, which must lead or follow. DDL may wait while the files are copied
     * on the local disk. The reported position may be earlier than the snapshot's actual position.
     *
     * @see SnapshotFormat#FILES
     */
    SnapshotSource source();

    /**
     * Receives a snapshot and stores it next to the engine's data, which remains unchanged. Blocks until done. The
     * engine may be running or stopped.
     *
     * @param in the output of {@link #source}; not closed by this method
     * @return a lower bound of the snapshot's position
     * @throws io.shareddb.engine.EngineException if this node cannot use file snapshots from any donor
     */
    EnginePosition receive(InputStream in, Consumer<SnapshotProgress> progress) throws IOException;

    /** Atomically replaces the engine's data with the most recently received snapshot. The engine must be stopped. */
    void install();
}

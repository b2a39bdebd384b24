package io.shareddb.engine.snapshot;

import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/** Replaces all data of an engine with a snapshot. */
public interface SnapshotLoader {
    /**
     * Drops the existing data and loads the snapshot, blocking until done. Afterwards, the engine is not replicating
     * and has no replication log of its own. If this method fails partway, the engine must be loaded again.
     *
     * @param in the output of {@link SnapshotSource#writeTo}; not closed by this method
     * @return the position of the snapshot
     */
    EnginePosition load(InputStream in, Consumer<SnapshotProgress> progress) throws IOException;
}

package io.shareddb.engine.snapshot;

import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;

/** Takes a snapshot of all data of a running engine, consistent at one position. */
public interface SnapshotSource {
    /**
     * Writes a complete snapshot. Blocks the calling thread, but does not block writes to the engine.
     *
     * @param out the destination; not closed by this method
     * @param progress called periodically
     * @return the exact position of the snapshot, which its header also contains
     */
    EnginePosition writeTo(OutputStream out, Consumer<SnapshotProgress> progress) throws IOException;
}

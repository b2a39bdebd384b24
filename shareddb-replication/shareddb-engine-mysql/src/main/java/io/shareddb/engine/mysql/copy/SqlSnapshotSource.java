package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.snapshot.SnapshotProgress;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.engine.snapshot.SnapshotWriter;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;

/** Reads the entire content of a running engine over SQL, at one position. */
public interface SqlSnapshotSource extends SnapshotSource {
    /** Sends a snapshot to {@code target} and returns its exact position. Blocks until the snapshot is complete. */
    EnginePosition copyTo(SnapshotSink target) throws IOException;

    @Override
    default EnginePosition writeTo(OutputStream out, Consumer<SnapshotProgress> progress) throws IOException {
        return copyTo(new SqlSnapshotWriter(new SnapshotWriter(out), progress, CopyChecks::refuse));
    }
}

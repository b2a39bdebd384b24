package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.snapshot.SnapshotProgress;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.engine.snapshot.SnapshotWriter;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;

/** Reads all of an engine over SQL at one position, while the engine goes on. */
public interface SqlSnapshotSource extends SnapshotSource {
    /** Blocks, and returns the exact position of what {@code target} got. */
    EnginePosition copyTo(CopyTarget target) throws IOException;

    @Override
    default EnginePosition writeTo(OutputStream out, Consumer<SnapshotProgress> progress) throws IOException {
        return copyTo(new CopyWriter(new SnapshotWriter(out), progress));
    }
}

package io.shareddb.api.admin.backup;

import io.shareddb.engine.backup.ScratchInstance;
import io.shareddb.engine.backup.TableChecksum;
import java.util.List;
import java.util.Optional;

/**
 * A scratch engine that holds the data of a {@link RestorePoint}.
 *
 * @param tables the table checksums right after the dump was loaded
 * @param warning a warning about statements of the dump that were skipped
 * @param release the action that closes the instance; called once
 */
record PointInTimeInstance(
        ScratchInstance engine, List<TableChecksum> tables, Optional<String> warning, Runnable release)
        implements AutoCloseable {
    @Override
    public void close() {
        release.run();
    }
}

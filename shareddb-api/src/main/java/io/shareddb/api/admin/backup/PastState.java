package io.shareddb.api.admin.backup;

import io.shareddb.engine.mysql.dump.TableChecksum;
import io.shareddb.engine.mysql.scratch.ScratchEngine;
import java.util.List;
import java.util.Optional;

/**
 * A scratch engine that holds a {@link RestorePoint}.
 *
 * @param tables as they were after the dump was loaded
 * @param note about statements of the dump that were passed over
 * @param release is what closing does; called once
 */
record PastState(ScratchEngine engine, List<TableChecksum> tables, Optional<String> note, Runnable release)
        implements AutoCloseable {
    @Override
    public void close() {
        release.run();
    }
}

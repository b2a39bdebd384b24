package io.shareddb.engine.mysql;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.backup.BackupEngine;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.mysql.dump.DumpWriter;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.engine.mysql.scratch.MySqlScratchInstance;
import io.shareddb.engine.mysql.scratch.ScratchEngine;
import io.shareddb.engine.spi.EngineConfig;
import java.io.IOException;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;

/**
 * Backs up MariaDB and MySQL as SQL scripts. Thread-safe; methods block.
 *
 * @param engine supplies the node's engine, and throws an exception if the engine is not ready
 */
record MySqlBackupEngine(EngineConfig config, Supplier<MySqlProcess> engine) implements BackupEngine {

    @Override
    public String fileSuffix() {
        return ".sql";
    }

    @Override
    public Dump dump(Destination destination, TaskContext taskContext, DoubleConsumer progress) throws IOException {
        return DumpWriter.dump(engine.get(), destination, taskContext, progress);
    }

    @Override
    public ScratchProgram scratchProgram(EngineKind kind) {
        EngineBinaries binaries = EngineBinaries.of(config);
        if (!binaries.kind().isCompatibleWith(kind)) {
            throw new EngineException("it has " + binaries.describe());
        }
        return parent -> new MySqlScratchInstance(
                ScratchEngine.start(binaries, config.cache(), new AdminPoolFactory(), parent),
                () -> engine.get().access());
    }
}

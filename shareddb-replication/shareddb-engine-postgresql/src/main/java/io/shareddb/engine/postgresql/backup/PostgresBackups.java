package io.shareddb.engine.postgresql.backup;

import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.backup.BackupEngine;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.postgresql.managed.ManagedPostgres;
import io.shareddb.engine.postgresql.process.AllowedExtensions;
import io.shareddb.engine.postgresql.process.Programs;
import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.spi.EngineConfig;
import java.io.IOException;
import java.util.List;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Writes base backups as tar archives, which a plain PostgreSQL can also start from. Thread-safe.
 *
 * @param engine supplies the node's engine, and throws an exception if a backup must not use it now
 * @param clusterValues adds the settings with which a scratch server gives the cluster's results
 */
public record PostgresBackups(
        EngineConfig config,
        Programs programs,
        Supplier<EngineProcess> engine,
        UnaryOperator<ServerSettings> clusterValues)
        implements BackupEngine {
    @Override
    public String fileSuffix() {
        return ".tar";
    }

    @Override
    public Dump dump(Destination destination, TaskContext taskContext, DoubleConsumer progress) throws IOException {
        WalPosition position = ((ManagedPostgres) engine.get()).writeBackup(destination.begin(), percent -> {
            progress.accept(percent);
            taskContext.report("Copying the data files");
        });
        return new Dump(position, List.of(), List.of());
    }

    @Override
    public ScratchProgram scratchProgram(EngineKind kind) {
        // A restore runs two servers, so each gets half of the memory.
        return new ScratchProgram(new MemoryBudget.Demand(96, 32, 128), (parent, megabytes) -> {
            ServerSettings settings =
                    clusterValues.apply(ServerSettings.of(config)).with("shared_buffers", megabytes / 2 + "MB");
            AllowedExtensions extensions = AllowedExtensions.prepare(programs, settings, config.cache());
            return new ScratchServer(extensions.programs(), extensions.settings(), parent);
        });
    }
}

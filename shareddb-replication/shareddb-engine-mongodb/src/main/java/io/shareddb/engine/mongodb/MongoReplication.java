package io.shareddb.engine.mongodb;

import io.shareddb.engine.CommitTimings;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.backup.BackupEngine;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.mongodb.backup.MongoBackups;
import io.shareddb.engine.mongodb.backup.MongoRestores;
import io.shareddb.engine.mongodb.managed.ManagedMongo;
import io.shareddb.engine.mongodb.oplog.OplogCapture;
import io.shareddb.engine.monitor.StatusReader;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.engine.spi.EngineConfig;
import io.shareddb.engine.spi.EngineReplication;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Connects a node's MongoDB engine to its log and to the admin features. Thread-safe. */
record MongoReplication(ManagedMongo engine, Context context) implements EngineReplication {
    @Override
    public CaptureSession connect(long epoch, Consumer<Throwable> onFailure) {
        return new OplogCapture(engine.server(), context, epoch, onFailure);
    }

    @Override
    public RelayAddress relayAddress() {
        throw new UnsupportedOperationException("a replica set needs no relay");
    }

    @Override
    public Optional<CommitTimings> timings() {
        return Optional.empty();
    }

    /** Does nothing, because the oplog has a fixed size. */
    @Override
    public void trimEngineLog() {}

    @Override
    public Optional<BackupEngine> backupEngine(EngineConfig config, Supplier<EngineProcess> readyEngine) {
        return Optional.of(new MongoBackups(engine, context.history()));
    }

    @Override
    public Optional<RestoreEngine> restoreEngine(RestoreEngine.Cluster cluster) {
        return Optional.of(new MongoRestores(cluster));
    }

    @Override
    public void closeRelay() {}

    @Override
    public Optional<StatusReader> statusReader() {
        return Optional.of(new MongoStatusReader(engine));
    }

    @Override
    public void close() {
        engine.close();
    }
}

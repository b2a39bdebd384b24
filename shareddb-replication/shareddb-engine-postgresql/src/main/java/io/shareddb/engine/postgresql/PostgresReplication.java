package io.shareddb.engine.postgresql;

import io.shareddb.engine.CommitTimings;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.backup.BackupEngine;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.monitor.StatusReader;
import io.shareddb.engine.postgresql.backup.PostgresBackups;
import io.shareddb.engine.postgresql.backup.PostgresRestores;
import io.shareddb.engine.postgresql.managed.ManagedPostgres;
import io.shareddb.engine.postgresql.monitor.PostgresStatusReader;
import io.shareddb.engine.role.CaptureSession;
import io.shareddb.engine.spi.EngineConfig;
import io.shareddb.engine.spi.EngineReplication;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Connects a node's PostgreSQL engine to its log and to the admin features. Thread-safe. */
final class PostgresReplication implements EngineReplication {
    private final ManagedPostgres engine;

    PostgresReplication(ManagedPostgres engine, Context context) {
        this.engine = engine;
        engine.attach(context);
    }

    @Override
    public CaptureSession connect(long epoch, Consumer<Throwable> onFailure) {
        return engine.lead(epoch, onFailure);
    }

    @Override
    public RelayAddress relayAddress() {
        return engine.relayAddress();
    }

    @Override
    public Optional<CommitTimings> timings() {
        return engine.capture().map(capture -> engine.timings());
    }

    /** Does nothing, because the engine recycles the WAL that the capture has acknowledged. */
    @Override
    public void trimEngineLog() {}

    @Override
    public Optional<BackupEngine> backupEngine(EngineConfig config, Supplier<EngineProcess> ready) {
        return Optional.of(new PostgresBackups(config, engine.home().programs(), ready, engine::withResultsOfCluster));
    }

    @Override
    public Optional<RestoreEngine> restoreEngine(RestoreEngine.Cluster cluster) {
        return Optional.of(new PostgresRestores(cluster));
    }

    @Override
    public Optional<StatusReader> statusReader() {
        return Optional.of(new PostgresStatusReader(engine));
    }

    /** Ends the engine, because its relay exists for as long as its process does. */
    @Override
    public void closeRelay() {
        engine.kill();
    }

    @Override
    public void close() {
        engine.close();
    }
}

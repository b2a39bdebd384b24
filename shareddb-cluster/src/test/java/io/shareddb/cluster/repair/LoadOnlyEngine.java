package io.shareddb.cluster.repair;

import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.snapshot.SnapshotLoader;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;

/** A fake engine that supports only loading a snapshot. */
final class LoadOnlyEngine implements RelayEngine {
    private final SnapshotLoader loader;

    LoadOnlyEngine(SnapshotLoader loader) {
        this.loader = loader;
    }

    @Override
    public SnapshotLoader snapshotLoader() {
        return loader;
    }

    @Override
    public SnapshotSource snapshotSource() {
        throw new UnsupportedOperationException();
    }

    @Override
    public EngineInfo info() {
        throw new UnsupportedOperationException();
    }

    @Override
    public EngineState state() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void prepare() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void follow(RelayAddress relay, EnginePosition from) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void stopFollowing() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean awaitApplied(EnginePosition position, Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void prepareToLead(long epoch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void openForWrites() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean closeForWrites(Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void applyInParallel(boolean parallel) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void expectWriters(int writers) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void syncCommits(boolean each) {
        throw new UnsupportedOperationException();
    }
}

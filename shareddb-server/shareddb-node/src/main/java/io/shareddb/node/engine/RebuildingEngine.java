package io.shareddb.node.engine;

import io.shareddb.api.admin.backup.archive.RebuildSource;
import io.shareddb.api.admin.backup.archive.RequestedState;
import io.shareddb.cluster.bootstrap.Bootstrap.BootstrapEngine;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.engine.EngineProbeResult;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The engine of a new node that has {@code REBUILD_FROM}. Thread-safe. */
final class RebuildingEngine implements BootstrapEngine {
    private static final Logger log = LoggerFactory.getLogger(RebuildingEngine.class);

    private final BootstrapEngine engine;
    private final RebuildSource source;
    private final RequestedState at;
    private @Nullable RebuildPoint point; // guarded by this

    RebuildingEngine(BootstrapEngine engine, RebuildSource source, RequestedState at) {
        this.engine = engine;
        this.source = source;
        this.at = at;
    }

    @Override
    public Optional<EngineProbeResult> probeResult() {
        return engine.probeResult()
                .map(found ->
                        new EngineProbeResult(found.kind(), found.content(), found.digest(), found.previous(), true));
    }

    @Override
    public void startComparison() {
        engine.startComparison();
    }

    @Override
    public synchronized Optional<RebuildPoint> rebuildPoint() {
        if (point == null) {
            point = source.resolve(at, engine.probeResult().map(EngineProbeResult::kind), log::warn);
        }
        return Optional.of(point);
    }
}

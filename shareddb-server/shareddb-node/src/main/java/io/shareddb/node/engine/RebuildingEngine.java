package io.shareddb.node.engine;

import io.shareddb.api.admin.backup.archive.ArchivedSettings;
import io.shareddb.api.admin.backup.archive.RebuildSource;
import io.shareddb.cluster.bootstrap.Bootstrap.BootstrapEngine;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.node.config.internal.RebuildConfig;
import io.shareddb.node.config.internal.StartupValues;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The engine of a new node that has {@code REBUILD_FROM}. Thread-safe. */
final class RebuildingEngine implements BootstrapEngine {
    private static final Logger log = LoggerFactory.getLogger(RebuildingEngine.class);

    private final BootstrapEngine engine;
    private final RebuildSource source;
    private final RebuildConfig request;
    private final StartupValues startup;
    private @Nullable RebuildPoint point; // guarded by this

    RebuildingEngine(BootstrapEngine engine, RebuildSource source, RebuildConfig request, StartupValues startup) {
        this.engine = engine;
        this.source = source;
        this.request = request;
        this.startup = startup;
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
            RebuildPoint data =
                    source.resolve(request.at(), engine.probeResult().map(EngineProbeResult::kind), log::warn);
            point = request.restoresSettings() ? withSettings(data) : data;
        }
        return Optional.of(point);
    }

    /** The settings become part of the cluster's plan, so that all members have the same ones before they start. */
    private RebuildPoint withSettings(RebuildPoint data) {
        ArchivedSettings archived = source.settings(request.at(), data, log::warn);
        return data.with(startup.select(archived.configuration(), archived.caveat()));
    }
}

package io.shareddb.proxy.mysql.cluster;

import io.shareddb.log.position.Gtid;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Caches the description of the local engine, so that statements need not request it from the node. Thread-safe. */
public final class EngineCache {
    private final ClusterAccess cluster;
    private volatile @Nullable LocalEngine seen;

    public EngineCache(ClusterAccess cluster) {
        this.cluster = cluster;
    }

    /** Returns the engine; empty while it is not running. */
    public Optional<LocalEngine> now() {
        Optional<LocalEngine> engine = cluster.engine();
        engine.ifPresent(found -> seen = found);
        return engine;
    }

    /**
     * Returns the last known engine, even if it is not running now; empty only if it never ran. Its flavor and version
     * do not change. On a node without an engine, the result describes the other nodes' engines.
     */
    public Optional<LocalEngine> last() {
        LocalEngine known = seen;
        if (known != null) {
            return Optional.of(known);
        }
        Optional<LocalEngine> found = now();
        if (found.isEmpty()) {
            found = cluster.enginesElsewhere();
            found.ifPresent(elsewhere -> seen = elsewhere);
        }
        return found;
    }

    /** Parses a GTID that the engine has just reported. */
    public Gtid gtid(String text) {
        return last().map(engine -> engine.family().gtid(text))
                .orElseThrow(() -> new IllegalStateException("no engine, but a commit of it: " + text));
    }

    /** Delegates to {@link io.shareddb.engine.mysql.flavor.SessionDialect#resetForgetsCharset}. */
    public boolean resetForgetsCharset() {
        return last().map(engine -> engine.family().sessions().resetForgetsCharset())
                .orElse(false);
    }

    /**
     * Returns whether clients are forbidden to set {@code variable} to {@code value}, given as the engine reports it.
     */
    public boolean isFenced(String variable, String value) {
        return last().map(engine -> engine.family().sessions().fencedVariables().get(variable))
                .map(allowed -> !allowed.equalsIgnoreCase(value))
                .orElse(false);
    }

    /** Delegates to {@link io.shareddb.engine.mysql.flavor.SessionDialect#knowsProcessInfo}. */
    public boolean knowsProcessInfo() {
        return last().map(engine -> engine.family().sessions().knowsProcessInfo(engine.version()))
                .orElse(true);
    }

    public boolean isMariaDb() {
        return last().filter(engine -> engine.family().name().equals("mariadb")).isPresent();
    }
}

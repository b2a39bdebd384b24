package io.shareddb.proxy.mysql.cluster;

import io.shareddb.log.position.Gtid;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The local engine as it was seen last, so that no statement has to ask the node about it. Thread-safe. */
public final class EngineCache {
    private final ClusterAccess cluster;
    private volatile @Nullable LocalEngine seen;

    public EngineCache(ClusterAccess cluster) {
        this.cluster = cluster;
    }

    /** The engine, empty while it does not run. */
    public Optional<LocalEngine> now() {
        Optional<LocalEngine> engine = cluster.engine();
        engine.ifPresent(found -> seen = found);
        return engine;
    }

    /**
     * The engine, also while it does not run; empty only if it never did. Its family and version do not change. On a
     * node without one, what the others' are like.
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

    /** What the engine calls a transaction {@code text}, which it has just reported. */
    public Gtid gtid(String text) {
        return last().map(engine -> engine.family().gtid(text))
                .orElseThrow(() -> new IllegalStateException("no engine, but a commit of it: " + text));
    }

    /** As {@link io.shareddb.engine.mysql.flavor.SessionDialect#resetForgetsCharset}. */
    public boolean resetForgetsCharset() {
        return last().map(engine -> engine.family().sessions().resetForgetsCharset())
                .orElse(false);
    }

    /** Whether no client may give {@code variable} this value, as the engine reports it. */
    public boolean isFenced(String variable, String value) {
        return last().map(engine -> engine.family().sessions().fencedVariables().get(variable))
                .map(allowed -> !allowed.equalsIgnoreCase(value))
                .orElse(false);
    }

    /** As {@link io.shareddb.engine.mysql.flavor.SessionDialect#knowsProcessInfo}. */
    public boolean knowsProcessInfo() {
        return last().map(engine -> engine.family().sessions().knowsProcessInfo(engine.version()))
                .orElse(true);
    }

    public boolean isMariaDb() {
        return last().filter(engine -> engine.family().name().equals("mariadb")).isPresent();
    }
}

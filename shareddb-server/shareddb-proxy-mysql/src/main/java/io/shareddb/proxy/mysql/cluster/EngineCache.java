package io.shareddb.proxy.mysql.cluster;

import io.shareddb.log.position.TransactionId;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Caches the description of the local engine, so that statements need not request it from the node. Thread-safe. */
public final class EngineCache {
    private final ClusterAccess cluster;
    private final GreetingStatus greeting;
    private final AtomicLong globalsVersion = new AtomicLong();
    private volatile @Nullable LocalEngine cached;

    public EngineCache(ClusterAccess cluster) {
        this.cluster = cluster;
        this.greeting = new GreetingStatus(cluster, globalsVersion::get);
    }

    /** Returns the engine; empty while it is not running. */
    public Optional<LocalEngine> current() {
        Optional<LocalEngine> engine = cluster.engine();
        engine.ifPresent(found -> cached = found);
        return engine;
    }

    /**
     * Returns the last known engine, even if it is not running now; empty only if it never ran. Its flavor and version
     * do not change. On a node without an engine, the result describes the other nodes' engines.
     */
    public Optional<LocalEngine> lastKnown() {
        LocalEngine snapshot = cached;
        if (snapshot != null) {
            return Optional.of(snapshot);
        }
        Optional<LocalEngine> found = current();
        if (found.isEmpty()) {
            found = cluster.remoteEngine();
            found.ifPresent(remote -> cached = remote);
        }
        return found;
    }

    /**
     * Returns the version for a client's greeting, or empty if no engine is known. Drivers choose their statements by
     * it, so it names the older series during an upgrade.
     */
    public Optional<String> greetingVersion() {
        return lastKnown()
                .map(engine -> cluster.oldestVersion()
                        .map(engine.flavor().sessions()::greetingVersion)
                        .orElse(engine.version()));
    }

    public GreetingStatus greeting() {
        return greeting;
    }

    /** Returns a number that grows with each call of {@link #onGlobalsChanged}. */
    public long globalsVersion() {
        return globalsVersion.get();
    }

    /** Records that the engine's global variables may have changed. Must precede the answer to the client. */
    public void onGlobalsChanged() {
        globalsVersion.incrementAndGet();
    }

    /** Parses a GTID that the engine has just reported. */
    public TransactionId parseGtid(String text) {
        return lastKnown()
                .map(engine -> engine.flavor().parseTransactionId(text))
                .orElseThrow(() ->
                        new IllegalStateException("cannot parse the GTID, because the engine is unknown: " + text));
    }

    /** Delegates to {@link io.shareddb.engine.mysql.flavor.SessionDialect#resetRestoresDefaultCharset}. */
    public boolean resetRestoresDefaultCharset() {
        return lastKnown()
                .map(engine -> engine.flavor().sessions().resetRestoresDefaultCharset())
                .orElse(false);
    }

    /**
     * Returns whether clients are forbidden to set {@code variable} to {@code value}, given as the engine reports it.
     */
    public boolean isForbiddenAssignment(String variable, String value) {
        return lastKnown()
                .map(engine -> engine.flavor().sessions().protectedVariables().get(variable))
                .map(allowed -> !allowed.equalsIgnoreCase(value))
                .orElse(false);
    }

    /** Delegates to {@link io.shareddb.engine.mysql.flavor.SessionDialect#supportsProcessInfo}. */
    public boolean supportsProcessInfo() {
        return lastKnown()
                .map(engine -> engine.flavor().sessions().supportsProcessInfo(engine.version()))
                .orElse(true);
    }

    public boolean isMariaDb() {
        return lastKnown()
                .filter(engine -> engine.flavor().name().equals("mariadb"))
                .isPresent();
    }
}

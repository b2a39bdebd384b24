package io.shareddb.proxy.mysql.cluster;

import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.capability.StatusFlag;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides the status flags of the greeting. PHP's mysqlnd and PyMySQL escape strings by these flags until their first
 * statement, so a wrong {@code NO_BACKSLASH_ESCAPES} would allow SQL injection. PyMySQL also omits
 * {@code SET autocommit} if the flag has the wanted value. Thread-safe and non-blocking.
 */
public final class GreetingStatus {
    /** Limits the time for which a greeting misses a change that bypasses the proxies. */
    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    private record Reading(CompletableFuture<Void> done, long globalsVersion, long nanos) {}

    private final ClusterAccess cluster;
    private final LongSupplier currentGlobalsVersion;
    private volatile boolean backslashEscapes = true;
    private volatile boolean autocommit = true;
    private @Nullable Reading last; // Guarded by this.

    GreetingStatus(ClusterAccess cluster, LongSupplier currentGlobalsVersion) {
        this.currentGlobalsVersion = currentGlobalsVersion;
        this.cluster = cluster;
    }

    /** Records the defaults of a new session. A node without an engine has no other source. */
    public void onDefaults(ClusterAccess.SessionDefaults defaults) {
        backslashEscapes = !defaults.sqlMode().contains("NO_BACKSLASH_ESCAPES");
        autocommit = defaults.autocommit();
    }

    /** Returns the flags. The stage never fails, and completes on another thread only if the engine must be asked. */
    public synchronized CompletableFuture<ServerStatus> get() {
        long globalsVersion = currentGlobalsVersion.getAsLong();
        long now = System.nanoTime();
        if (last == null || last.globalsVersion() != globalsVersion || now - last.nanos() >= MAX_AGE.toNanos()) {
            CompletionStage<Void> done =
                    cluster.sessionDefaults().thenAccept(found -> found.ifPresent(this::onDefaults));
            last = new Reading(done.toCompletableFuture(), globalsVersion, now);
        }
        return last.done().thenApply(done -> flags());
    }

    private ServerStatus flags() {
        ServerStatus status =
                autocommit ? ServerStatus.AUTOCOMMIT : ServerStatus.AUTOCOMMIT.without(StatusFlag.AUTOCOMMIT);
        return backslashEscapes ? status : status.with(StatusFlag.NO_BACKSLASH_ESCAPES);
    }
}

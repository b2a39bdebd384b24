package io.shareddb.server.cluster;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.shareddb.replication.engine.EngineException;
import io.shareddb.replication.engine.sql.AdminSession;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The engine's global {@code wait_timeout} and {@code interactive_timeout}. The proxy has to apply them itself, because
 * idle sessions have no connection to an engine. Thread-safe; does not block.
 */
public final class EngineTimeouts {
    private static final Logger log = LoggerFactory.getLogger(EngineTimeouts.class);
    private static final Duration ENGINES_DEFAULT = Duration.ofHours(8);
    private static final Duration FRESH = Duration.ofSeconds(5);
    private static final Duration QUERY_LIMIT = Duration.ofSeconds(2);

    private final Supplier<Optional<DataSource>> engine;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DefaultThreadFactory("engine-timeouts", true));
    private final AtomicLong askedNanos = new AtomicLong(System.nanoTime() - FRESH.toNanos());
    private volatile Duration wait = ENGINES_DEFAULT;
    private volatile Duration interactive = ENGINES_DEFAULT;

    /** {@code engine} is empty while it does not run. */
    public EngineTimeouts(Supplier<Optional<DataSource>> engine) {
        this.engine = engine;
    }

    /** For a session that begins now; empty if nobody has changed it. Has an old value read again for the next one. */
    public Optional<Duration> of(boolean isInteractive) {
        long asked = askedNanos.get();
        long now = System.nanoTime();
        if (now - asked > FRESH.toNanos() && askedNanos.compareAndSet(asked, now)) {
            thread.execute(this::read);
        }
        return Optional.of(isInteractive ? interactive : wait).filter(limit -> !limit.equals(ENGINES_DEFAULT));
    }

    /** Reads them now. Never fails. */
    public CompletionStage<Void> refresh() {
        return CompletableFuture.runAsync(this::read, thread);
    }

    private void read() {
        engine.get().ifPresent(source -> {
            try (AdminSession session = AdminSession.open(source, QUERY_LIMIT)) {
                wait = Duration.ofSeconds(Long.parseLong(session.value("SELECT @@GLOBAL.wait_timeout")));
                interactive = Duration.ofSeconds(Long.parseLong(session.value("SELECT @@GLOBAL.interactive_timeout")));
            } catch (EngineException e) {
                log.debug("the engine does not tell its time-outs: {}", e.toString());
            }
        });
    }
}

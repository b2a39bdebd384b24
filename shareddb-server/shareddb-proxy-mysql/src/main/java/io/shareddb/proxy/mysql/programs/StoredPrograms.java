package io.shareddb.proxy.mysql.programs;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.check.NameKey;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.hazard.Footprint;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.mysql.sql.UsedNames;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.WorkerPools;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.StateUsage;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the session effects of the local engine's stored programs. The leader needs them to track session state,
 * and a follower to find the reads that it must not answer. The programs are read when a statement first needs them.
 * Thread-safe. Queries run on dedicated threads, which terminate when idle.
 */
public final class StoredPrograms {
    private static final Logger log = LoggerFactory.getLogger(StoredPrograms.class);
    private static final int THREADS = 2;
    private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(3);
    private static final Pattern MAY_CHANGE_PROGRAMS = Pattern.compile(
            "(?i)\\b(PROCEDURE|FUNCTION|TRIGGER|PACKAGE|VIEW|RENAME|DROP|LIKE|LASTVAL|PREVIOUS|CURRVAL)\\b");
    private static final Pattern MAY_DROP_PROGRAMS_IMPLICITLY =
            Pattern.compile("(?is)\\b(DROP|REPLACE)\\b.{1,200}?\\b(TRIGGER|DATABASE|SCHEMA)\\b");

    private static final Pattern ONLY_ADDS = Pattern.compile("(?i)CREATE (TABLE|DATABASE) ");
    private static final Pattern MAY_CHANGE_READS = Pattern.compile("(?i)\\b(FUNCTION|VIEW|ROW_COUNT|FOUND_ROWS)\\b");

    private final Engine engine;
    private volatile long ddlSeq;
    private volatile long changeSeq;
    // Each session queues at most one task and waits for it.
    private final Executor executor;
    private final AtomicLong version = new AtomicLong(1);
    private volatile long loadedVersion;
    private volatile long invalidVersion;
    private volatile ProgramCatalog catalog = ProgramCatalog.EMPTY;
    private @Nullable CompletableFuture<Boolean> pendingLoad; // Guarded by this.

    /** The queries to the local engine. They block, and throw if the engine is not running. */
    interface Engine {
        /** Reads the programs. Returns empty if the engine has not applied {@code seq} after a short wait. */
        Optional<ProgramCatalog> readCatalog(long seq) throws SQLException;

        /** Returns the subset of {@code locks} that a connection holds. */
        Set<String> heldLocks(long connectionId, Set<String> locks);
    }

    /**
     * Creates an empty cache.
     *
     * @param engine supplies connections with all privileges, or an empty value while the engine is not running
     * @param awaitApplied waits briefly for the engine to apply a sequence number, and returns whether it has
     */
    public StoredPrograms(Supplier<Optional<DataSource>> engine, BiPredicate<AdminSession, Long> awaitApplied) {
        this(
                new JdbcEngine(engine, awaitApplied),
                WorkerPools.create(THREADS, WorkerPools.UNBOUNDED, "stored-programs"));
    }

    StoredPrograms(Engine engine, Executor executor) {
        this.engine = engine;
        this.executor = executor;
    }

    /** Marks the catalog as stale, because the engine's programs may have changed. */
    public void invalidate() {
        invalidVersion = version.getAndIncrement();
    }

    /** Returns whether no load has completed since {@link #invalidate}. */
    public boolean isUnknown() {
        return loadedVersion <= invalidVersion;
    }

    /** Invalidates the catalog if the DDL statement {@code sql} of transaction {@code seq} may affect it. */
    public void onDdlCommitted(long seq, String sql) {
        changeSeq = ONLY_ADDS.matcher(sql).lookingAt() ? changeSeq : seq;
        if (!MAY_CHANGE_PROGRAMS.matcher(sql).find()) {
            return; // This is the common case.
        }
        boolean stale = isStale(); // A scan that has missed the statement may replace the catalog at any time.
        boolean affected = MAY_CHANGE_READS.matcher(sql).find()
                || !catalog.effectsOf(sql).isEmpty()
                || catalog.isReferencedIn(sql)
                || (!catalog.isEmpty()
                        && MAY_DROP_PROGRAMS_IMPLICITLY.matcher(sql).find());
        if (affected || stale || isStale()) {
            ddlSeq = affected || sql.toUpperCase(Locale.ROOT).contains("RENAME") ? seq : ddlSeq;
            version.incrementAndGet();
        }
    }

    /** Returns whether the log has DDL after {@code seq} that may have changed an existing object. */
    public boolean hasDdlAfter(long seq) {
        return changeSeq > seq;
    }

    /** Returns a positive number that grows with each change of the programs. */
    public long version() {
        return version.get();
    }

    /** Returns whether the catalog has all changes up to an earlier result of {@link #version}. */
    public boolean hasLoaded(long requiredVersion) {
        return loadedVersion >= requiredVersion && !isUnknown();
    }

    public boolean isStale() {
        return loadedVersion != version.get();
    }

    /**
     * Returns whether a read in {@code database} uses a table, view or function that only the leader can evaluate.
     *
     * @param sql supplies the statement, one character per byte
     */
    public boolean needsLeader(Supplier<String> sql, String database, boolean backslashEscapes) {
        ProgramCatalog current = catalog;
        return current.affectsReads()
                && current.effects(UsedNames.of(sql.get(), backslashEscapes).keys(), NameKey.of(database), false)
                        .needsLeader();
    }

    /**
     * Returns those of the {@code wanted} kinds that the programs in a statement may read from the session.
     *
     * @param sql supplies the statement, one character per byte
     */
    public Set<StateKind> reads(Supplier<String> sql, String database, boolean escapes, Set<StateKind> wanted) {
        ProgramCatalog current = catalog;
        if (current.all().reads().isEmpty()) {
            return Set.of();
        }
        Set<StateKind> found = new HashSet<>(current.all().reads());
        found.retainAll(wanted);
        if (!found.isEmpty()) {
            Set<String> names = UsedNames.of(sql.get(), escapes).keys();
            boolean writes = ProgramCatalog.containsWriteKeyword(names);
            found.retainAll(current.effects(names, NameKey.of(database), writes).reads());
        }
        return Collections.unmodifiableSet(found);
    }

    /**
     * Returns those of the {@code wanted} kinds that the programs in a long statement may read from the session. Many
     * sessions lack a row count, so the result has one only if a program in the {@code footprints} reads it.
     */
    public Set<StateKind> reads(Set<Footprint> footprints, Set<StateKind> wanted) {
        ProgramCatalog current = catalog;
        return wanted.stream()
                .filter(current.all().reads()::contains)
                .filter(kind -> !StateUsage.DIAGNOSTICS.contains(kind)
                        || footprints.stream().anyMatch(footprint -> current.reads(footprint, kind)))
                .collect(Collectors.toSet());
    }

    /** Returns whether any program calls {@code CONNECTION_ID()}. Completes on any thread, and never fails. */
    public CompletionStage<Boolean> callConnectionId() {
        CompletionStage<Boolean> loaded = isStale() ? refresh() : CompletableFuture.completedFuture(true);
        return loaded.thenApply(current -> catalog.all().has(SessionEffects.Trait.CALLS_CONNECTION_ID));
    }

    ProgramCatalog catalog() {
        return catalog;
    }

    /**
     * Reloads the catalog. Completes with true when the catalog is up to date, and with false after a timeout or a
     * failure.
     */
    public synchronized CompletableFuture<Boolean> refresh() {
        CompletableFuture<Boolean> running = pendingLoad;
        if (running != null) {
            return running;
        }
        CompletableFuture<Boolean> future = new CompletableFuture<>();
        pendingLoad = future;
        executor.execute(() -> load(future));
        return future.completeOnTimeout(false, REFRESH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void load(CompletableFuture<Boolean> future) {
        try {
            while (!finishLoadIfCurrent()) {
                long targetVersion = version.get();
                Optional<ProgramCatalog> current = engine.readCatalog(ddlSeq);
                if (current.isPresent()) {
                    catalog = current.get();
                    loadedVersion = targetVersion;
                }
            }
        } catch (SQLException | RuntimeException e) {
            log.warn("stored programs cannot be read: {}", FailureText.of(e));
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, executor).execute(this::finishLoad);
            future.complete(false);
        }
        future.complete(true);
    }

    private synchronized boolean finishLoadIfCurrent() {
        boolean current = !isStale();
        if (current) {
            finishLoad();
        }
        return current;
    }

    private synchronized void finishLoad() {
        pendingLoad = null;
    }

    /**
     * Returns the subset of {@code locks} that a connection holds, or all of them if the query fails. Never completes
     * exceptionally.
     */
    CompletionStage<Set<String>> heldBy(long connectionId, Set<String> locks) {
        return CompletableFuture.supplyAsync(() -> engine.heldLocks(connectionId, locks), executor)
                .exceptionally(failure -> locks);
    }

    private record JdbcEngine(Supplier<Optional<DataSource>> connections, BiPredicate<AdminSession, Long> awaitApplied)
            implements Engine {
        @Override
        public Optional<ProgramCatalog> readCatalog(long seq) throws SQLException {
            try (AdminSession session = connect(LOAD_TIMEOUT)) {
                return awaitApplied.test(session, seq)
                        ? Optional.of(ProgramCatalog.read(session.connection()))
                        : Optional.empty();
            }
        }

        /** Uses a separate connection, so that the session keeps its warnings and {@code ROW_COUNT()}. */
        @Override
        public Set<String> heldLocks(long connectionId, Set<String> locks) {
            try (AdminSession session = connect(QUERY_TIMEOUT)) {
                return locks.stream()
                        .filter(lock -> session.value(
                                        "SELECT IS_USED_LOCK(" + Quoting.string(lock) + ") <=> " + connectionId)
                                .equals("1"))
                        .collect(Collectors.toSet());
            }
        }

        private AdminSession connect(Duration timeout) {
            return AdminSession.open(
                    connections.get().orElseThrow(() -> new EngineException("the engine is not running")), timeout);
        }
    }
}

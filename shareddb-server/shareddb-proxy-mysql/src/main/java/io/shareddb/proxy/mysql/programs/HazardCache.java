package io.shareddb.proxy.mysql.programs;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.shareddb.engine.mysql.flavor.EngineBug;
import io.shareddb.engine.mysql.hazard.Footprint;
import io.shareddb.engine.mysql.hazard.HazardCheck.Result;
import io.shareddb.log.io.WorkerPools;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Remembers the statements without a hazard until DDL names one of their objects. Thread-safe and non-blocking. Checks
 * run on dedicated threads, which terminate when idle.
 */
public final class HazardCache {
    /** Each name may cost a query. Larger checks have their own thread, so that they do not delay ordinary ones. */
    private static final int MAX_ORDINARY_NAMES = 100;

    private static final int MAX_BYTES = 8 << 20;
    private static final int MAX_PARSED_BYTES = 2 << 20;

    private static final Duration VERSION_POLL_INTERVAL = Duration.ofMillis(100);

    /**
     * The input that determines the footprints of a command.
     *
     * @param sql the statement without its values, one character per byte; empty if that form is unknown
     */
    public record Text(String sql, boolean backslashEscapes, String database) {
        /** The meaning of other characters depends on the session's character set. */
        private boolean isCacheable() {
            return !sql.isEmpty() && sql.chars().allMatch(c -> c < 0x80);
        }
    }

    private record Entry(SchemaChanges.Reading reading, Set<EngineBug> bugs, Result result) {}

    private final BiFunction<Set<EngineBug>, Set<Footprint>, Result> check;
    private final Supplier<List<String>> engineVersions;
    private final Cache<Set<Footprint>, Entry> entries = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(MAX_BYTES / Footprint.BYTES_PER_NAME)
            .weigher((Set<Footprint> statements, Entry entry) -> names(statements)
                    + 2 * statements.size()
                    + entry.result().objects().size())
            .build();
    private final Cache<Text, Set<Footprint>> parsed = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(MAX_PARSED_BYTES)
            .weigher((Text text, Set<Footprint> statements) ->
                    text.sql().length() + (names(statements) + 2) * Footprint.BYTES_PER_NAME)
            .build();
    // Each session queues at most one task, and cancels it when it closes.
    private final ThreadPoolExecutor ordinaryChecks;
    private final ThreadPoolExecutor largeChecks;
    private final SchemaChanges changes = new SchemaChanges(System::nanoTime);
    private volatile long polledNanos = System.nanoTime() - VERSION_POLL_INTERVAL.toNanos();
    private volatile Set<EngineBug> bugs = Set.of(EngineBug.values());

    /**
     * @param engineVersions returns the versions of all members' engines without blocking
     * @param check asks the leader's engine; it may block and throw
     */
    public HazardCache(
            Supplier<List<String>> engineVersions, BiFunction<Set<EngineBug>, Set<Footprint>, Result> check) {
        this(engineVersions, check, threads -> WorkerPools.create(threads, WorkerPools.UNBOUNDED, "hazard-check"));
    }

    /** Creates a cache whose checks run on executors from {@code newExecutor}, which receives a number of threads. */
    HazardCache(
            Supplier<List<String>> engineVersions,
            BiFunction<Set<EngineBug>, Set<Footprint>, Result> check,
            IntFunction<ThreadPoolExecutor> newExecutor) {
        this.engineVersions = engineVersions;
        this.check = check;
        this.ordinaryChecks = newExecutor.apply(2);
        this.largeChecks = newExecutor.apply(1);
    }

    private static int names(Set<Footprint> statements) {
        return statements.stream().mapToInt(Footprint::size).sum();
    }

    /** Returns the footprints of {@code text}. Calls {@code parser} on this thread if they are not cached. */
    public Set<Footprint> footprints(Text text, Supplier<Set<Footprint>> parser) {
        Set<Footprint> statements = parsed.getIfPresent(text);
        if (statements == null) {
            statements = parser.get();
            if (text.isCacheable()) {
                parsed.put(text, statements);
            }
        }
        return statements;
    }

    /** Discards all results, because the engine's definitions may have changed. */
    public void invalidate() {
        changes.onUnknownChange();
    }

    /** Discards the results that the logged statement {@code sql}, with one character per byte, may affect. */
    public void onDdlCommitted(String sql) {
        changes.onStatement(sql);
    }

    /** Returns whether the statements are known to have no hazard. */
    public boolean isSafe(Set<Footprint> statements) {
        return cached(statements).filter(Result::isSafe).isPresent();
    }

    private Optional<Result> cached(Set<Footprint> statements) {
        return Optional.ofNullable(entries.getIfPresent(statements))
                .filter(entry -> changes.isCurrent(entry.reading()))
                .filter(entry -> entry.bugs().containsAll(currentBugs()))
                .map(Entry::result);
    }

    /** Checks the statements. The result completes on another thread, fails with the check, and can be cancelled. */
    public CompletableFuture<Result> find(Set<Footprint> statements) {
        ThreadPoolExecutor executor = names(statements) > MAX_ORDINARY_NAMES ? largeChecks : ordinaryChecks;
        CompletableFuture<Result> result = new CompletableFuture<>();
        return result.completeAsync(() -> cached(statements).orElseGet(() -> load(statements)), task -> {
            executor.execute(task);
            var _ = result.whenComplete((done, failure) -> executor.remove(task));
        });
    }

    private Result load(Set<Footprint> statements) {
        long startNanos = System.nanoTime();
        Set<EngineBug> checkedBugs = currentBugs();
        Result result = check.apply(checkedBugs, statements);
        if (result.complete() && result.maySucceed()) {
            entries.put(
                    statements,
                    new Entry(new SchemaChanges.Reading(result.objects(), startNanos), checkedBugs, result));
        }
        return result;
    }

    private Set<EngineBug> currentBugs() {
        if (System.nanoTime() - polledNanos >= VERSION_POLL_INTERVAL.toNanos()) {
            bugs = EngineBug.affecting(engineVersions.get());
            polledNanos = System.nanoTime();
        }
        return bugs;
    }
}

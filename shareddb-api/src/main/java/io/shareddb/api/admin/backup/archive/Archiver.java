package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveGate.Permit;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Head;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.log.history.LogExporter;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.position.LogMark;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the committed log to the backup target while this node is the leader. Thread-safe.
 *
 * <p>The archiver reads the log's own files and keeps no queue, so an unreachable target affects neither commits nor
 * the disk. Each round continues from the head that it finds in the target, so it also repairs a target that was
 * rolled back.
 */
final class Archiver implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Archiver.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration MAX_TICK = Duration.ofSeconds(1);
    private static final int MAX_EXCERPTS_PER_ROUND = 16;

    private final ArchiveStore store;
    private final ArchiveGate gate;
    private final ArchiveHost host;
    private final SettingsArchiver settings;
    private final Duration delay;
    private final long tickMillis;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;
    private final ExecutorService barriers;
    private final AtomicBoolean expedited = new AtomicBoolean();
    private volatile State state = new Following();
    private volatile long caughtUpMillis;
    private int runs; // This field and those below are confined to the archiver's thread.
    private @Nullable LogExporter exporter;
    private @Nullable Future<Long> barrier;
    private List<String> abandoned = List.of();

    /** The outcome of the last round. Its {@code nanos} are from {@link ArchiveHost#nanoTime}. */
    sealed interface State {}

    record Following() implements State {}

    record Starting() implements State {}

    record Failed(String problem, long nanos) implements State {}

    /**
     * The target had this head and its newest excerpts.
     *
     * @param run a number that changes whenever the target was not as the previous round had left it
     * @param current false if the engine may have had commits that the log lacked
     */
    record Confirmed(int generation, Head head, int run, boolean current, long nanos) implements State {}

    /** Creates an archiver, which owns {@code barriers}. A commit reaches the target within {@code delay}. */
    Archiver(ArchiveStore store, ArchiveGate gate, ArchiveHost host, Duration delay, ExecutorService barriers) {
        this.store = store;
        this.gate = gate;
        this.host = host;
        this.settings = new SettingsArchiver(store, host);
        this.delay = delay;
        this.tickMillis = Math.min(MAX_TICK.toMillis(), delay.toMillis() / 10);
        this.barriers = barriers;
        this.thread = DaemonThreads.create("archiver", this::run);
    }

    void start() {
        thread.start();
    }

    State state() {
        return state;
    }

    /** Returns whether a commit may have waited for longer than the promised delay. */
    boolean isLate() {
        return Math.abs(host.millis() - caughtUpMillis) > delay.toMillis();
    }

    /** Makes the next step write an excerpt, even an empty one. */
    void expedite() {
        expedited.set(true);
    }

    private void run() {
        try {
            while (!closed.await(tickMillis, TimeUnit.MILLISECONDS)) {
                step(host.isLeader());
            }
            step(false);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            barriers.shutdownNow();
        }
    }

    /** Does the work that is due. After {@link #start}, only the archiver's thread may call this method. */
    void step(boolean leading) throws InterruptedException {
        if (leading && state instanceof Following) {
            caughtUpMillis = host.millis();
            state = new Starting();
        }
        try {
            if (!(state instanceof Following)) { // Includes the step after a loss of the leadership.
                settings.observe();
            }
            if (leading ? isDue() : hasRest()) {
                runRound(leading);
                while (leading
                        && closed.getCount() > 0
                        && host.isLeader()
                        && Objects.requireNonNull(exporter).fill()) {
                    runRound(leading);
                }
            }
        } catch (IOException | RuntimeException e) {
            if (leading && !(state instanceof Failed)) {
                log.warn("cannot archive the log: {}", FailureText.of(e));
            }
            state = new Failed(FailureText.of(e), host.nanoTime());
            closeExporter();
        }
        if (!leading) {
            state = new Following();
            gate.endWatch();
            settings.reset();
            closeExporter();
        }
    }

    private boolean isDue() throws InterruptedException {
        if (!(state instanceof Confirmed confirmed) || exporter == null) {
            return !(state instanceof Failed failed) || hasElapsed(failed.nanos(), delay.dividedBy(4));
        }
        long nowMillis = host.millis();
        boolean full = exporter.fill();
        boolean idle = exporter.isEmpty() && confirmed.current() && !settings.isPending();
        if (idle) {
            caughtUpMillis = nowMillis;
        }
        // Half of the delay remains for the upload itself, or for a failover.
        return full || expedited.get() || hasElapsed(confirmed.nanos(), idle ? delay : delay.dividedBy(2));
    }

    private boolean hasRest() throws InterruptedException {
        return exporter != null && (exporter.fill() || !exporter.isEmpty() || settings.isPending());
    }

    private void runRound(boolean leading) throws IOException, InterruptedException {
        long startNanos = host.nanoTime();
        Permit permit = leading ? gate.openOrStart() : gate.open();
        long capturedMillis = leading ? capturedMillis() : 0;
        List<StoredExcerpt> excerpts = new ArrayList<>();
        boolean intact = permit.last.isPresent() && store.exists(permit.generation, permit.last.get());
        permit.last.filter(last -> intact).ifPresent(excerpts::add);
        Optional<Head> before = permit.head.filter(head -> intact);
        boolean newRun = !(state instanceof Confirmed known && before.equals(Optional.of(known.head())));
        if (newRun) {
            runs++;
            state = state instanceof Confirmed ? new Starting() : state;
            closeExporter();
            permit.renewOwner();
            abandoned = findAbandoned(permit.owner.cluster());
        }
        if (exporter == null) {
            exporter = host.history()
                    .export(permit.last
                            .map(last -> intact
                                    ? last.span().lastIndex() + 1
                                    : last.span().firstIndex())
                            .orElse(1L));
        }
        if (intact && exporter.firstIndex() > excerpts.get(0).span().lastIndex() + 1) {
            throw new IOException("retention has just deleted the next part of the log");
        }
        // An unfinished transaction has the time of its first part.
        boolean current = upload(exporter, permit, excerpts) && exporter.isBetweenTransactions() && capturedMillis > 0;
        StoredExcerpt last = excerpts.get(excerpts.size() - 1);
        // A later transaction may have the same time as the last one. A time in the future comes from a wrong clock.
        long nowMillis = host.millis();
        long completeMillis = LongStream.of(
                        before.map(Head::completeMillis).orElse(0L),
                        last.span().lastMillis() - 1,
                        current ? capturedMillis : 0)
                .filter(millis -> millis <= nowMillis)
                .max()
                .orElse(0);
        settings.observe(); // The head covers the changes that precede its transactions.
        // After a loss of the leadership, the successor may already have archived newer settings.
        long settingsVersion = leading || !newRun
                ? settings.store(permit, newRun)
                : permit.head.map(Head::settingsVersion).orElse(0L);
        Head head =
                new Head(permit.owner, last, completeMillis, nowMillis, delay.toMillis(), abandoned, settingsVersion);
        permit.put(head);
        for (StoredExcerpt excerpt : excerpts) { // The target may have been unmounted or rolled back in between.
            if (!store.exists(permit.generation, excerpt)) {
                throw new IOException(store.target().name() + " has lost " + excerpt.fileName());
            }
        }
        caughtUpMillis = completeMillis; // An idle log proves nothing if it has just failed to catch up.
        state = new Confirmed(permit.generation, head, runs, current, startNanos);
    }

    private List<String> findAbandoned(String cluster) throws IOException, InterruptedException {
        List<String> ids = new ArrayList<>();
        for (Backup backup : store.target().inventory().of(cluster)) {
            LogMark.Relation relation = host.relationTo(backup.mark());
            if (relation == LogMark.Relation.AHEAD || relation == LogMark.Relation.DIVERGED) {
                ids.add(backup.id());
            }
        }
        return ids;
    }

    /** Uploads excerpts and adds them to the list, which is not empty afterwards. Returns false if more remain. */
    private boolean upload(LogExporter source, Permit permit, List<StoredExcerpt> excerpts)
            throws IOException, InterruptedException {
        long startNanos = host.nanoTime();
        boolean required = expedited.getAndSet(false) || excerpts.isEmpty();
        while (source.fill()) {
            excerpts.add(permit.put(source.take()));
            if (excerpts.size() > MAX_EXCERPTS_PER_ROUND || hasElapsed(startNanos, delay.dividedBy(4))) {
                return false;
            }
        }
        if (required || !source.isEmpty()) {
            excerpts.add(permit.put(source.take()));
        }
        return true;
    }

    private void closeExporter() {
        if (exporter != null) {
            exporter.close();
            exporter = null;
        }
    }

    /** Returns a recent time before which the log has every acknowledged write, or 0 while the log lags behind. */
    private long capturedMillis() throws InterruptedException {
        if (barrier == null) {
            barrier = barriers.submit(host::awaitCaptured, host.millis());
        }
        try {
            long millis = barrier.get(tickMillis, TimeUnit.MILLISECONDS);
            barrier = null;
            return millis;
        } catch (ExecutionException e) {
            log.debug("the log does not catch up with the engine: {}", FailureText.of(e.getCause()));
            barrier = null;
            return 0;
        } catch (TimeoutException e) {
            return 0;
        }
    }

    private boolean hasElapsed(long sinceNanos, Duration duration) {
        return host.nanoTime() - sinceNanos >= duration.toNanos();
    }

    /** Uploads the rest of the log if this node was archiving, and waits a few seconds for that. Idempotent. */
    @Override
    public void close() {
        closed.countDown();
        try {
            thread.join(CLOSE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

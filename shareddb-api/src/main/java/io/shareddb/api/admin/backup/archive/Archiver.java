package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveStore.DamagedObjectException;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Head;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Owner;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.log.archive.LogExcerpt;
import io.shareddb.log.archive.LogExporter;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the committed log to the backup target while this node is the leader. Thread-safe.
 *
 * <p>The archiver reads the log's own files and keeps no queue, so an unreachable target affects neither commits nor
 * the disk. If retention deletes entries meanwhile, the archive continues after a gap. Committed entries are the same
 * on all nodes, so a deposed leader can only repeat what its successor writes.
 */
final class Archiver implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Archiver.class);
    private static final Duration OWNER_CHECK_INTERVAL = Duration.ofMinutes(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration MAX_TICK = Duration.ofSeconds(1);

    /** The number of missed heartbeats after which a rebuilt cluster considers its predecessor lost. */
    private static final int SILENT_HEARTBEATS = 3;

    private final ArchiveStore store;
    private final ArchiveHost host;
    private final Duration delay;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;
    private final ExecutorService barriers;
    private volatile Status status = Status.IDLE;

    private @Nullable Session session; // This field and those below are confined to the archiver's thread.
    private long failedNanos;
    private @Nullable Head predecessorHead;
    private long predecessorSeenNanos;
    private boolean predecessorRuns;
    private long predecessorPolledNanos;
    private @Nullable Future<Long> barrier;

    /**
     * The progress of the archiver.
     *
     * @param generation the generation that this cluster owns, or 0 if that is not known yet
     * @param starts the number of times that the archiver has resumed, each possibly after a gap
     * @param problem the reason why the archiver cannot write, or an empty string
     */
    record Status(int generation, int starts, @Nullable Head head, String problem) {
        static final Status IDLE = new Status(0, 0, null, "");
    }

    /** Creates an archiver, which owns {@code barriers}. A commit reaches the target within {@code delay}. */
    Archiver(
            ArchiveStore store,
            ArchiveHost host,
            Duration delay,
            InstantSource clock,
            LongSupplier nanoTime,
            ExecutorService barriers) {
        this.store = store;
        this.host = host;
        this.delay = delay;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.barriers = barriers;
        this.thread = DaemonThreads.create("archiver", this::run);
    }

    void start() {
        thread.start();
    }

    Status status() {
        return status;
    }

    private void run() {
        long tickMillis = Math.min(MAX_TICK.toMillis(), delay.toMillis() / 10);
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
        if (leading && !status.problem().isEmpty() && !hasElapsed(failedNanos, delay.dividedBy(4))) {
            return;
        }
        String problem = "";
        try {
            if (leading && session == null) {
                session = resume();
            }
            if (session != null) {
                session.advance(leading);
            }
        } catch (IOException | RuntimeException e) {
            problem = FailureText.of(e);
            failedNanos = nanoTime.getAsLong();
            if (leading && status.problem().isEmpty()) {
                log.warn("cannot archive the log: {}", problem);
            }
        }
        if (session != null && (!leading || !problem.isEmpty())) {
            session.exporter.close();
            session = null;
        }
        status = leading
                ? new Status(status.generation(), status.starts(), status.head(), problem)
                : new Status(0, status.starts(), null, "");
    }

    private Session resume() throws IOException, InterruptedException {
        Membership cluster = host.membership();
        int generation = ownGeneration(cluster);
        Owner owner = store.owner(generation);
        Head head;
        try {
            head = store.head(generation);
        } catch (DamagedObjectException e) { // The generation is new, or its retained log must be written again.
            head = new Head(0, 0, 0, 0);
        }
        requireSameHistory(head);
        return new Session(owner, generation, host.archive().export(head.lastIndex() + 1), head);
    }

    /** Keeps a cluster whose disks were returned to an earlier state from continuing the history that it has lost. */
    private void requireSameHistory(Head head) throws IOException, InterruptedException {
        try (LogExporter exporter = host.archive().export(head.lastIndex() + 1)) {
            boolean retained = head.lastIndex() > 0 && exporter.firstIndex() == head.lastIndex() + 1;
            if (retained
                    && exporter.seek()
                            .filter(end ->
                                    end.seq() == head.lastSeq() && end.timestampMillis() <= head.completeMillis() + 1)
                            .isEmpty()) {
                throw new IOException(store.objects().name() + " has transactions that this cluster lacks, as after a"
                        + " return to old disks; rebuild from it, or give this cluster a new BACKUP_TARGET");
            }
        }
    }

    /** Returns the newest generation, after starting a new one if this cluster may do so. */
    private int ownGeneration(Membership cluster) throws IOException {
        List<Integer> generations = store.generations();
        int newest = generations.isEmpty() ? 0 : generations.get(0);
        if (newest == 0 || succeeds(cluster, generations)) {
            store.claim(++newest, cluster.clusterId(), clock.millis());
        }
        Owner owner = store.owner(newest);
        if (!owner.cluster().equals(cluster.clusterId())) {
            throw new IOException(store.objects().name() + " holds the archive of another cluster, " + owner.cluster()
                    + "; give this cluster its own BACKUP_TARGET, or rebuild that cluster with REBUILD_FROM");
        }
        return newest;
    }

    /** Returns whether this cluster has replaced the newest generation's cluster, and has never had a generation. */
    private boolean succeeds(Membership cluster, List<Integer> generations) throws IOException {
        String newestOwner = store.owner(generations.get(0)).cluster();
        if (cluster.isOrReplaces(newestOwner)) {
            return !newestOwner.equals(cluster.clusterId());
        }
        RebuildPoint origin = cluster.rebuild();
        if (origin == null) {
            return false;
        }
        boolean holdsOrigin = false;
        for (int generation : generations) {
            String owner = store.owner(generation).cluster();
            if (cluster.isOrReplaces(owner)) {
                return false;
            }
            holdsOrigin |= owner.equals(origin.cluster());
        }
        if (holdsOrigin) {
            requireSilence(generations.get(0));
        }
        return holdsOrigin;
    }

    /** Keeps a copy of a running cluster, such as one for a drill, from taking that cluster's archive. */
    private void requireSilence(int generation) throws IOException {
        Head head;
        try {
            head = store.head(generation);
        } catch (DamagedObjectException e) { // A running cluster would write its head again.
            head = new Head(0, 0, 0, delay.toMillis());
        }
        predecessorRuns |= predecessorHead != null && head.completeMillis() > predecessorHead.completeMillis();
        if (predecessorRuns) {
            throw new IOException("the cluster from which this one was rebuilt has written to "
                    + store.objects().name()
                    + " since; give this cluster its own BACKUP_TARGET, or stop that cluster and restart this one");
        }
        // While this node could not read the target, the predecessor may have been unable to write to it.
        if (!head.equals(predecessorHead) || hasElapsed(predecessorPolledNanos, delay.plus(MAX_TICK))) {
            predecessorHead = head;
            predecessorSeenNanos = nanoTime.getAsLong();
        }
        predecessorPolledNanos = nanoTime.getAsLong();
        long silentMillis = SILENT_HEARTBEATS * head.heartbeatMillis();
        if (nanoTime.getAsLong() - predecessorSeenNanos < TimeUnit.MILLISECONDS.toNanos(silentMillis)) {
            throw new IOException("this cluster takes over " + store.objects().name()
                    + " once the previous cluster has been silent for " + silentMillis / 1000 + " s");
        }
    }

    /** The archiving from one resumption to the end of the leadership, or to the first failure. */
    private final class Session {
        private final Owner owner;
        private final int generation;
        private final LogExporter exporter;
        private Head head;
        private boolean started;
        private long headNanos = nanoTime.getAsLong() - delay.toNanos();
        private long ownerCheckNanos = nanoTime.getAsLong();

        Session(Owner owner, int generation, LogExporter exporter, Head head) {
            this.owner = owner;
            this.generation = generation;
            this.exporter = exporter;
            this.head = head;
        }

        /** Uploads what is due. A node that no longer leads uploads everything that it has. */
        void advance(boolean leading) throws IOException, InterruptedException {
            long capturedMillis = leading && hasElapsed(headNanos, delay.dividedBy(2)) ? capturedMillis() : 0;
            while (exporter.fill()) {
                upload();
                writeHeadIfOlderThan(delay.dividedBy(2));
                if (closed.getCount() == 0 || !host.isLeader()) {
                    return;
                }
            }
            // Half of the delay remains for the upload itself, or for a failover.
            boolean unwritten = !exporter.isEmpty() || !head.equals(status.head());
            Duration interval = unwritten ? delay.dividedBy(2) : delay;
            if (leading ? hasElapsed(headNanos, interval) : unwritten) {
                if (!exporter.isEmpty()) {
                    upload();
                }
                if (leading) {
                    head = new Head(
                            head.lastIndex(),
                            head.lastSeq(),
                            Math.max(head.completeMillis(), capturedMillis),
                            delay.toMillis());
                }
                writeHeadIfOlderThan(Duration.ZERO);
            }
            if (hasElapsed(ownerCheckNanos, OWNER_CHECK_INTERVAL)) {
                ownerCheckNanos = nanoTime.getAsLong();
                var unused = ownGeneration(host.membership());
            }
        }

        private void upload() throws IOException {
            LogExcerpt excerpt = exporter.take();
            LogExcerpt.Span span = excerpt.span();
            store.put(generation, owner.cluster(), excerpt);
            if (head.lastIndex() > 0 && span.firstIndex() > head.lastIndex() + 1) {
                host.recordEvent(
                        "error",
                        "The archive has a gap",
                        "The log after transaction " + head.lastSeq() + " was deleted before it reached "
                                + store.objects().name() + ". Later states can be rebuilt after the next backup.");
            }
            // A later transaction may have the same time.
            long completeMillis = Math.max(head.completeMillis(), span.lastMillis() - 1);
            head = new Head(span.lastIndex(), span.lastSeq(), completeMillis, delay.toMillis());
        }

        private void writeHeadIfOlderThan(Duration age) throws IOException {
            if (hasElapsed(headNanos, age)) {
                headNanos = nanoTime.getAsLong();
                store.putHead(generation, owner, head);
                status = new Status(generation, status.starts() + (started ? 0 : 1), head, "");
                started = true;
            }
        }
    }

    /** Returns a recent time before which the log has every acknowledged write, or 0 while the log lags behind. */
    private long capturedMillis() throws InterruptedException {
        if (barrier == null) {
            long nowMillis = clock.millis();
            barrier = barriers.submit(host::awaitCaptured, nowMillis);
        }
        try {
            long millis = barrier.get(Math.min(MAX_TICK.toMillis(), delay.toMillis() / 10), TimeUnit.MILLISECONDS);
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
        return nanoTime.getAsLong() - sinceNanos >= duration.toNanos();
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

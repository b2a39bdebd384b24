package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveStore.Head;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Owner;
import io.shareddb.api.admin.backup.store.ObjectStore;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.log.history.LogExcerpt;
import io.shareddb.log.position.LogMark.Relation;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Decides every write and deletion in the backup target. A node may change the target only if the newest generation
 * belongs to its cluster, and its own log has the mark at which that generation ends. Each decision reads the target
 * again. Thread-safe; methods block.
 */
final class ArchiveGate {
    /** The number of missed heartbeats after which the previous writer counts as lost. */
    private static final int SILENT_HEARTBEATS = 3;

    /** One write may be the last round of this cluster's previous leader. */
    private static final int WRITES_OF_A_RIVAL = 2;

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final int ATTEMPTS = 20;

    private final ArchiveStore store;
    private final ObjectStore objects;
    private final ArchiveHost host;
    private final Duration delay;
    private volatile boolean everOpened;
    private Optional<Watch> watch = Optional.empty(); // Confined to the archiver's thread.

    /** The reason for a refusal. Each text follows the name of the target. */
    enum Reason {
        EMPTY("has no archive yet; the leader starts it, and all nodes must see the same target"),
        VANISHED("has lost its archive; mount it again, or create a file named new-archive there to start a new one"),
        OTHER_CLUSTER("holds the archive of another cluster, %s; give this cluster its own BACKUP_TARGET, or rebuild"
                + " that cluster with REBUILD_FROM"),
        OTHER_HISTORY("has transactions that this cluster lacks, as after a return to old disks; rebuild from it, or"
                + " give this cluster a new BACKUP_TARGET"),
        UNPROVEN("ends before this node's log starts, so the two cannot be compared");

        private final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    /** Thrown if the target is readable, but this node must not change it. */
    private static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        private final Reason reason;
        private final int generation;

        RefusedException(Reason reason, String target, int generation, String cluster) {
            super(target + " " + reason.text.replace("%s", cluster));
            this.reason = reason;
            this.generation = generation;
        }
    }

    /** The observation of another writer's head. The two times are from {@link ArchiveHost#nanoTime}. */
    private record Watch(long writtenMillis, long unchangedSince, long polledAt, int writes) {}

    ArchiveGate(ArchiveStore store, ArchiveHost host, Duration delay) {
        this.store = store;
        this.objects = store.target().objects();
        this.host = host;
        this.delay = delay;
    }

    /** Returns a permit for immediate use, or throws an exception that names the reason and the remedy. */
    Permit open() throws IOException, InterruptedException {
        List<Integer> generations = store.generations();
        if (generations.isEmpty()) {
            throw new RefusedException(hasVanished() ? Reason.VANISHED : Reason.EMPTY, objects.name(), 0, "");
        }
        int generation = generations.get(0);
        Optional<Head> head = store.findHead(generation);
        Owner owner = head.isPresent() ? head.get().owner() : store.owner(generation);
        if (!owner.cluster().equals(host.membership().clusterId())) {
            throw new RefusedException(Reason.OTHER_CLUSTER, objects.name(), generation, owner.cluster());
        }
        AtomicReference<Optional<StoredExcerpt>> listed = new AtomicReference<>(head.map(Head::last));
        if (head.isEmpty()) {
            store.listExcerpts(generation, excerpt -> listed.set(Optional.of(excerpt)));
        }
        Optional<StoredExcerpt> last = Objects.requireNonNull(listed.get());
        Relation relation = last.isPresent() ? host.relationTo(last.get().span().end()) : Relation.CONTAINED;
        if (relation != Relation.CONTAINED) {
            Reason reason = relation == Relation.DROPPED ? Reason.UNPROVEN : Reason.OTHER_HISTORY;
            throw new RefusedException(reason, objects.name(), generation, "");
        }
        everOpened = true;
        return new Permit(generation, owner, head, last);
    }

    /** Tells an empty mount point from a new target. */
    private boolean hasVanished() throws IOException {
        AtomicBoolean expected =
                new AtomicBoolean(everOpened || host.knownTarget().equals(Optional.of(objects.name())));
        if (expected.get()) {
            objects.list("", "new-archive", permission -> expected.set(false));
        }
        return expected.get();
    }

    /** Acts as {@link #open}, but gives the leader time to start the archive, and a follower time to catch up. */
    Permit await() throws IOException {
        try {
            for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
                try {
                    return open();
                } catch (RefusedException e) {
                    host.sleep(RETRY_DELAY);
                }
            }
            return open();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the operation was cancelled");
        }
    }

    /** Acts as {@link #open}, but first starts a generation if this cluster needs one and may have it. Leader only. */
    Permit openOrStart() throws IOException, InterruptedException {
        try {
            Permit permit = open();
            endWatch();
            return permit;
        } catch (RefusedException refusal) {
            switch (refusal.reason) {
                case EMPTY -> {}
                case UNPROVEN -> requireSilence(refusal);
                case OTHER_CLUSTER -> requireSuccession(refusal);
                case VANISHED -> throw refusal;
                case OTHER_HISTORY -> { // The loss of the evidence to retention must not turn into a permission.
                    watch = Optional.of(new Watch(0, 0, 0, WRITES_OF_A_RIVAL));
                    throw refusal;
                }
            }
            String key = ArchiveStore.folder(refusal.generation + 1) + ArchiveStore.OWNER;
            Owner owner = new Owner(
                    host.membership().clusterId(), host.history().committed().family(), host.millis());
            objects.putIfAbsent(
                    key, store.target().withSignature(key, ClusterJson.mapper().writeValueAsBytes(owner)));
            if (refusal.reason == Reason.UNPROVEN) {
                host.recordEvent(
                        "error",
                        "The archive has a gap",
                        "A part of the log was deleted before it reached " + objects.name() + ". Generation "
                                + (refusal.generation + 1) + " can rebuild later states after the next backup.");
            }
            return open(); // Another cluster may have been faster.
        }
    }

    /** Forgets the observation of another writer. Only the archiver's thread calls this method. */
    void endWatch() {
        watch = Optional.empty();
    }

    /** Accepts a cluster that has replaced the newest generation's cluster, and has never had a generation. */
    private void requireSuccession(RefusedException refusal) throws IOException {
        Membership cluster = host.membership();
        RebuildPoint origin = cluster.rebuild();
        List<String> owners =
                store.readableOwners().values().stream().map(Owner::cluster).toList();
        boolean rebuilt = origin != null
                && owners.contains(origin.cluster())
                && owners.stream().noneMatch(cluster::isOrReplaces);
        if (!rebuilt && owners.stream().limit(1).noneMatch(cluster::isOrReplaces)) {
            throw refusal;
        }
        requireSilence(refusal);
    }

    /** Keeps a copy of a running cluster, such as one for a drill, from taking that cluster's archive. */
    private void requireSilence(RefusedException refusal) throws IOException {
        Optional<Head> head = store.findHead(refusal.generation); // A running cluster would replace a damaged head.
        long written = head.map(Head::writtenMillis).orElse(0L);
        long now = host.nanoTime();
        Watch before = watch.orElseGet(() -> new Watch(written, now, now, 0));
        // While this node could not read the target, the other writer may have been unable to write to it.
        boolean silent = written == before.writtenMillis()
                && now - before.polledAt() < delay.plusSeconds(1).toNanos();
        Watch current = new Watch(
                written,
                silent ? before.unchangedSince() : now,
                now,
                before.writes() + (written == before.writtenMillis() ? 0 : 1));
        watch = Optional.of(current);
        if (current.writes() >= WRITES_OF_A_RIVAL && refusal.reason == Reason.UNPROVEN) {
            throw new RefusedException(Reason.OTHER_HISTORY, objects.name(), refusal.generation, "");
        }
        if (current.writes() > 0 && refusal.reason == Reason.OTHER_CLUSTER) {
            throw new IOException("the cluster that this one replaces has written to " + objects.name()
                    + " since; give this cluster its own BACKUP_TARGET, or stop that cluster and restart this one");
        }
        long silentMillis = SILENT_HEARTBEATS * head.map(Head::heartbeatMillis).orElse(delay.toMillis());
        if (now - current.unchangedSince() < TimeUnit.MILLISECONDS.toNanos(silentMillis)) {
            throw new IOException("this cluster starts a new generation in " + objects.name()
                    + " once the previous one has been silent for " + silentMillis / 1000 + " s");
        }
    }

    /** The only means of changing the archived log, with the state of the target that the gate has found. */
    final class Permit {
        final int generation;
        final Owner owner;
        final Optional<Head> head;
        final Optional<StoredExcerpt> last;

        private Permit(int generation, Owner owner, Optional<Head> head, Optional<StoredExcerpt> last) {
            this.generation = generation;
            this.owner = owner;
            this.head = head;
            this.last = last;
        }

        StoredExcerpt put(LogExcerpt excerpt) throws IOException {
            StoredExcerpt name = new StoredExcerpt(excerpt.span(), store.codec().keyId(owner.cluster()));
            put(name.fileName(), store.encode(excerpt));
            return name;
        }

        /** Signs the owner with the current key, so that a node with only an earlier key no longer passes the gate. */
        void renewOwner() throws IOException {
            put(ArchiveStore.OWNER, ClusterJson.mapper().writeValueAsBytes(owner));
        }

        void put(Head newHead) throws IOException {
            put(ArchiveStore.HEAD, ClusterJson.mapper().writeValueAsBytes(newHead));
        }

        void put(SettingsHistory settings) throws IOException {
            put(ArchiveStore.SETTINGS, ClusterJson.mapper().writeValueAsBytes(settings));
        }

        private void put(String name, byte[] content) throws IOException {
            String key = ArchiveStore.folder(generation) + name;
            objects.put(key, store.target().withSignature(key, content));
        }

        void markDamaged(int inGeneration, StoredExcerpt excerpt) throws IOException {
            objects.put(
                    ArchiveStore.folder(inGeneration) + ArchiveStore.DAMAGED + excerpt.fileName(), new byte[] {'\n'});
        }

        void delete(int inGeneration, String fileName) throws IOException {
            objects.delete(ArchiveStore.folder(inGeneration) + fileName);
        }
    }
}

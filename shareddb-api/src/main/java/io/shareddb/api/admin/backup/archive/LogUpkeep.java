package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveGate.Permit;
import io.shareddb.api.admin.backup.archive.ArchiveStore.DamagedObjectException;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Head;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Owner;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.log.position.LogMark;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Deletes and verifies the archived log. Thread-safe; methods block, possibly for minutes. */
record LogUpkeep(ArchiveStore store, ArchiveGate gate, ArchiveHost host) {
    private static final int DELETIONS_PER_PERMIT = 100;

    /**
     * Deletes the excerpts that no backup needs, also those of former clusters. Owners and heads remain, because they
     * keep a superseded cluster from taking the target back.
     *
     * @return false if the work must be repeated, because the backups or the leader changed meanwhile
     */
    boolean prune(Coverage coverage) throws IOException {
        AtomicBoolean complete = new AtomicBoolean(true);
        for (Map.Entry<Integer, Owner> entry : coverage.owners().entrySet()) {
            int generation = entry.getKey();
            // A verification can be wrong, so only the deletion of a backup releases its log.
            List<Backup> backups = coverage.inventory().of(entry.getValue().cluster()).stream()
                    .map(backup -> backup.with(Backup.Verification.NONE, List.of()))
                    .toList();
            Survey survey = new Survey(store, generation, Optional.empty(), backups, excerpt -> true);
            // The second listing may show excerpts that the first one lacked.
            long listedIndex = survey.chains().stream()
                    .mapToLong(chain ->
                            Math.max(chain.last().firstIndex(), chain.last().lastIndex()))
                    .max()
                    .orElse(0);
            long neededIndex = Math.min(survey.neededIndex(), listedIndex + 1);
            List<String> batch = new ArrayList<>();
            store.damagedExcerpts(generation).stream()
                    .filter(excerpt -> excerpt.span().lastIndex() < neededIndex)
                    .forEach(excerpt -> batch.add(ArchiveStore.DAMAGED + excerpt.fileName()));
            store.listExcerpts(generation, excerpt -> {
                if (complete.get()
                        && Math.max(excerpt.span().firstIndex(), excerpt.span().lastIndex()) < neededIndex) {
                    batch.add(excerpt.fileName());
                    complete.set(batch.size() < DELETIONS_PER_PERMIT || delete(generation, batch, coverage));
                }
            });
            if (!complete.get() || !(batch.isEmpty() || delete(generation, batch, coverage))) {
                return false;
            }
        }
        return true;
    }

    private boolean delete(int generation, List<String> batch, Coverage coverage) throws IOException {
        Permit permit = gate.await();
        if (!host.isLeader() || !store.target().inventory().equals(coverage.inventory())) {
            return false;
        }
        for (String name : batch) {
            permit.delete(generation, name);
        }
        batch.clear();
        return true;
    }

    /** Implements {@link ContinuousArchive#verifyLogAfter}. */
    Optional<String> verifyAfter(Backup backup, TaskContext task) throws IOException, InterruptedException {
        String cluster = Objects.requireNonNull(backup.source()).cluster();
        if (cluster.equals(host.membership().clusterId()) && !Coverage.leadsToPresent(backup, host)) {
            return Optional.of("the engine's own log had a gap after it");
        }
        List<String> keys = store.codec().keyIds(cluster);
        Map<Integer, Owner> owners = store.readableOwners();
        int newest = owners.keySet().stream().findFirst().orElse(0);
        owners.values().removeIf(owner -> !owner.cluster().equals(cluster));
        for (int generation : owners.keySet()) {
            Optional<LogMark> end = store.findHead(generation).map(Head::mark);
            if (generation == newest
                    && end.filter(mark -> mark.index() < backup.mark().index()).isPresent()
                    && host.relationTo(backup.mark()) == LogMark.Relation.CONTAINED) {
                return Optional.empty(); // The log has not reached the backup yet.
            }
            Set<StoredExcerpt> known = store.damagedExcerpts(generation);
            Predicate<StoredExcerpt> usable = excerpt -> keys.contains(excerpt.key()) && !known.contains(excerpt);
            Survey survey = new Survey(store, generation, end, List.of(backup), usable);
            boolean linked = survey.bases().anyMatch(base -> survey.containsTip(base.chain()));
            long from = survey.neededIndex();
            Optional<String> damage = read(
                    generation,
                    usable.and(excerpt -> linked
                            ? excerpt.span().firstIndex() >= from
                            : survey.damaged().containsKey(excerpt)),
                    task);
            if (linked || damage.isPresent()) {
                return damage;
            }
        }
        return Optional.of("the log in " + store.target().name() + " does not lead from it to the end of the archive");
    }

    /** Reads excerpts, records each damaged one, and returns the first problem. */
    private Optional<String> read(int generation, Predicate<StoredExcerpt> selected, TaskContext task)
            throws IOException {
        AtomicReference<@Nullable String> first = new AtomicReference<>();
        store.listExcerpts(generation, excerpt -> {
            try {
                if (selected.test(excerpt)) {
                    task.report("Reading the archived log, at transaction "
                            + excerpt.span().lastSeq());
                    var _ = store.read(generation, excerpt);
                }
            } catch (DamagedObjectException e) {
                if (e.getCause() instanceof NoSuchFileException) { // The target may only be unmounted.
                    throw e;
                }
                gate.await().markDamaged(generation, excerpt);
                first.compareAndSet(null, e.getMessage());
            }
        });
        return Optional.ofNullable(first.get());
    }
}

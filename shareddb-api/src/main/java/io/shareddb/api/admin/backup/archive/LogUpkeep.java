package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveGate.Permit;
import io.shareddb.api.admin.backup.archive.ArchiveStore.DamagedObjectException;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Head;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Owner;
import io.shareddb.api.admin.backup.archive.Survey.Base;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.log.archive.LogMark;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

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
            List<Backup> backups = coverage.inventory().of(entry.getValue().cluster());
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
    Optional<String> verifyAfter(Backup backup, TaskContext task) throws IOException {
        Optional<Integer> found = store.readableOwners().entrySet().stream()
                .filter(entry -> backup.belongsTo(entry.getValue().cluster()))
                .map(Map.Entry::getKey)
                .findFirst();
        if (found.isEmpty()) {
            return Optional.of(store.target().name() + " has no log of its cluster");
        }
        int generation = found.get();
        Optional<LogMark> end = store.findHead(generation).map(Head::mark);
        if (end.filter(mark -> mark.index() < backup.mark().index()).isPresent()) {
            return Optional.empty(); // The log has not reached the backup yet.
        }
        List<String> keys =
                store.codec().keyIds(Objects.requireNonNull(backup.source()).cluster());
        Set<StoredExcerpt> known = store.damagedExcerpts(generation);
        Survey survey = new Survey(
                store,
                generation,
                end,
                List.of(backup),
                excerpt -> keys.contains(excerpt.key()) && !known.contains(excerpt));
        Map<StoredExcerpt, String> damaged = survey.damaged();
        Optional<Base> base =
                survey.bases().filter(each -> survey.containsTip(each.chain())).findFirst();
        if (base.isPresent()) {
            for (StoredExcerpt excerpt :
                    survey.excerptsAfter(backup.lastSeq(), base.get().chain())) {
                task.report("Reading the log in " + store.target().name() + ", at transaction "
                        + excerpt.span().lastSeq());
                try {
                    var unused = store.read(generation, excerpt);
                } catch (DamagedObjectException e) { // The last damage decides which backups still lead to the present.
                    damaged = Map.of(excerpt, String.valueOf(e.getMessage()));
                }
            }
        }
        for (StoredExcerpt excerpt : damaged.keySet()) {
            gate.await().markDamaged(generation, excerpt);
        }
        return damaged.values().stream().findFirst().or(() -> Optional.of(
                        "the log in " + store.target().name() + " does not lead from it to the end of the archive")
                .filter(problem -> base.isEmpty()));
    }
}

package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveStore.Head;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Owner;
import io.shareddb.api.admin.backup.archive.Archiver.Confirmed;
import io.shareddb.api.admin.backup.archive.Survey.Base;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.TargetStore.Inventory;
import io.shareddb.log.history.LogHistory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The findings of the leader's last examination of the target. Immutable.
 *
 * @param run the archiver's {@link Confirmed#run} before the examination
 * @param bases the backups from which the current key and engine can rebuild the present, newest first
 * @param gaps the number of gaps after the cluster's oldest backup
 * @param awaitedIndex the log entry at which the archive reaches a further backup, or {@link Long#MAX_VALUE}
 * @param expiryNanos the {@link ArchiveHost#nanoTime} at which the log must be listed again
 */
record Coverage(
        int run,
        Inventory inventory,
        Map<Integer, Owner> owners,
        List<Base> bases,
        int gaps,
        long awaitedIndex,
        long expiryNanos) {
    private static final Duration MIN_LIFETIME = Duration.ofMinutes(1);
    private static final Duration MAX_LIFETIME = Duration.ofMinutes(30);
    /** Limits the listing of a long log to about one request in five seconds. */
    private static final Duration LIFETIME_PER_EXCERPT = Duration.ofMillis(5);

    static Coverage examine(ArchiveStore store, ArchiveHost host, Confirmed archived, Inventory inventory)
            throws IOException {

        Head head = archived.head();
        String cluster = head.owner().cluster();
        String key = store.codec().keyId(cluster);
        List<Backup> backups = inventory.of(cluster).stream()
                .filter(backup -> Objects.requireNonNull(backup.source()).key().equals(key))
                .filter(backup -> host.engineKind().map(backup::runsOn).orElse(true))
                .toList();
        Set<StoredExcerpt> damaged = store.damagedExcerpts(archived.generation());
        Survey survey = new Survey(
                store,
                archived.generation(),
                Optional.of(head.mark()),
                backups,
                excerpt -> excerpt.key().equals(key) && !damaged.contains(excerpt));
        List<Base> bases = survey.bases()
                .filter(base -> survey.main().equals(Optional.of(base.chain())) && leadsToPresent(base.backup(), host))
                .toList();
        Map<Integer, Owner> owners = store.readableOwners();
        long brokenChains = survey.chains().stream()
                .filter(chain -> !survey.containsTip(chain) && chain.last().lastIndex() >= survey.neededIndex())
                .map(Survey.Chain::firstIndex)
                .distinct()
                .count();
        long restarts = owners.values().stream()
                .filter(owner -> owner.cluster().equals(cluster))
                .map(Owner::sinceMillis)
                .sorted()
                .skip(1)
                .filter(since ->
                        backups.stream().anyMatch(backup -> backup.time().toEpochMilli() < since))
                .count();
        long localIndex = host.history().committed().logIndex(); // A later mark belongs to another history.
        long awaitedIndex = survey.seeds().stream()
                .mapToLong(seed -> seed.mark().index())
                .filter(index -> index > head.mark().index() && index <= localIndex)
                .min()
                .orElse(Long.MAX_VALUE);
        long lifetime = Math.min(MAX_LIFETIME.toNanos(), LIFETIME_PER_EXCERPT.toNanos() * survey.excerptCount());
        return new Coverage(
                archived.run(),
                inventory,
                owners,
                bases,
                (int) (brokenChains + restarts),
                awaitedIndex,
                host.nanoTime() + Math.max(MIN_LIFETIME.toNanos(), lifetime));
    }

    /** Returns whether these findings still describe the archive, as far as the archiver and the log can tell. */
    boolean appliesTo(Confirmed archived, ArchiveHost host) {
        return run == archived.run() && oldest().stream().allMatch(base -> leadsToPresent(base.backup(), host));
    }

    Optional<Base> oldest() {
        return bases.stream().reduce((newer, older) -> older);
    }

    /** Returns false if the family's own history has a gap after the backup, as MongoDB's can. */
    static boolean leadsToPresent(Backup backup, ArchiveHost host) {
        LogHistory history = host.history();
        return history.parsePosition(Objects.requireNonNull(backup.source()).position())
                .filter(position -> position.leadsTo(history.committed().position()))
                .isPresent();
    }
}

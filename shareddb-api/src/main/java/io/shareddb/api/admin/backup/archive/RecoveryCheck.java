package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.ObjectStore;
import io.shareddb.cluster.member.RecoveryPlan.Fork;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.position.PositionCodec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Keeps a promotion or a quorum recovery from silently dropping commits that the archive has. Thread-safe. */
public record RecoveryCheck(Optional<ObjectStore> target, BackupCodec codec, List<? extends PositionCodec> families) {
    /** A target in a lost region may never answer. */
    private static final int TIMEOUT_SECONDS = 20;

    /** Returns the reason and the choices, unless {@code kept} has all archived commits of the cluster. Blocks. */
    public Optional<String> findObstacle(String cluster, Fork kept, StateStore node) {
        Optional<String> obstacle = target.isEmpty()
                ? KnownTarget.read(node).map(name -> unreadable(name, "BACKUP_TARGET is not set"))
                : CompletableFuture.supplyAsync(
                                () -> compare(target.get(), cluster, kept),
                                task -> DaemonThreads.start("recovery-check", task))
                        .completeOnTimeout(
                                Optional.of(unreadable(target.get().name(), "no answer")),
                                TIMEOUT_SECONDS,
                                TimeUnit.SECONDS)
                        .join();
        return obstacle.map(text -> text + " To give up those commits instead, use --ignore-archive.");
    }

    private Optional<String> compare(ObjectStore objects, String cluster, Fork kept) {
        try {
            return findLostSeq(new ArchiveStore(objects, codec), cluster, kept)
                    .map(seq -> "The archive in " + objects.name() + " has newer commits, up to transaction " + seq
                            + ". To keep them, rebuild the cluster as docs/how-to/rebuild.md describes.");
        } catch (IOException | RuntimeException e) {
            return Optional.of(unreadable(objects.name(), FailureText.of(e)));
        }
    }

    private static String unreadable(String name, String reason) {
        return "The archive in " + name + " may have newer commits, but cannot be read (" + reason + "). Correct that.";
    }

    private Optional<Long> findLostSeq(ArchiveStore store, String cluster, Fork kept) throws IOException {
        List<Integer> generations = store.generations();
        if (generations.isEmpty() || !store.owner(generations.get(0)).cluster().equals(cluster)) {
            throw new IOException("the target is empty, or another cluster was its last writer");
        }
        int generation = generations.get(0);
        StoredExcerpt last = store.lastFrom(generation, store.head(generation).last());
        CommitPoint end = store.read(generation, last).lastCommit(families);
        return store.target().inventory().of(cluster).stream()
                .filter(backup -> backup.canSeedRebuild()
                        && backup.mark().index() > kept.end().index())
                .map(Backup::lastSeq)
                .filter(seq -> seq > end.seq())
                .max(Long::compare)
                .or(() -> lacks(kept, end) ? Optional.of(end.seq()) : Optional.empty());
    }

    private static boolean lacks(Fork kept, CommitPoint end) {
        if (kept.lastSeq() == null) { // An engine that replicates by itself can be behind or ahead of its node's log.
            return end.position().writeOrder().isAfter(kept.lastWrite());
        }
        boolean sameCommit = end.timestampMillis() == kept.lastCommitMillis() && kept.lastSeq() == end.seq();
        // A log can also be longer than the archive because it ends with entries of a deposed leader.
        return !sameCommit
                && (end.logIndex() > kept.end().index()
                        || end.epoch() > kept.end().term());
    }
}

package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.StoredBackup;
import io.shareddb.engine.backup.ScratchInstance.HistoryRange;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A past state of the data, and the means to reconstruct it.
 *
 * @param base the backup to load first; empty if the transaction history starts from an empty database
 * @param replay the transactions to apply after the backup. If {@code base} and {@code replay} are both empty, the
 *     state can be reached only by undoing later transactions.
 * @param seq the sequence number of the state; empty for an uploaded dump or a backup of another cluster
 */
public record RestorePoint(Optional<StoredBackup> base, Optional<HistoryRange> replay, OptionalLong seq, Instant time) {
    /** Returns a human-readable label. Equal states have equal labels. */
    public String label() {
        return base.filter(stored -> replay.isEmpty())
                .map(stored -> "backup " + stored.backup().id())
                .orElseGet(() -> "transaction " + seq.orElseThrow());
    }

    /** Returns whether the transaction history contains all transactions since this point. */
    boolean isInHistory() {
        return replay.isPresent() || base.isEmpty();
    }

    /** Returns whether this state is exactly that of a backup that a cluster has written. */
    boolean isClusterBackup() {
        return base.isPresent() && replay.isEmpty() && coversAllDatabases();
    }

    boolean canBeBuilt() {
        return replay.isPresent() || base.isPresent();
    }

    /** Returns whether this state covers all databases. */
    boolean coversAllDatabases() {
        return base.filter(stored -> stored.backup().kind() == Backup.Kind.uploaded)
                .isEmpty();
    }

    @Nullable
    String seqText() {
        return seq.isPresent() ? String.valueOf(seq.getAsLong()) : null;
    }
}

package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.StoredBackup;
import io.shareddb.engine.mysql.scratch.LogReplay;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A state of the past, and the way to it.
 *
 * @param base is loaded first; empty if the log begins with an empty database
 * @param replay follows it; if both are empty, only the inverse of the log leads to this state
 * @param seq empty for a dump or a backup of another cluster
 */
public record RestorePoint(Optional<StoredBackup> base, Optional<LogReplay> replay, OptionalLong seq, Instant time) {
    /** For people; equal for equal states. */
    public String label() {
        return base.filter(stored -> replay.isEmpty())
                .map(stored -> "backup " + stored.backup().id())
                .orElseGet(() -> "transaction " + seq.orElseThrow());
    }

    /** Whether the log has everything that happened since. */
    boolean isInLog() {
        return replay.isPresent() || base.isEmpty();
    }

    boolean canBeBuilt() {
        return replay.isPresent() || base.isPresent();
    }

    /** Whether it has all databases. */
    boolean isWhole() {
        return base.filter(stored -> stored.backup().kind() == Backup.Kind.uploaded)
                .isEmpty();
    }

    @Nullable
    String seqText() {
        return seq.isPresent() ? String.valueOf(seq.getAsLong()) : null;
    }
}

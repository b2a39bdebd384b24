package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveStore.DamagedObjectException;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Head;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.settings.Configuration;
import io.shareddb.cluster.member.RebuildPoint;
import java.io.IOException;
import java.util.Optional;

/**
 * The live settings of a lost cluster at the moment that is rebuilt.
 *
 * @param caveat a sentence on the changes that may be missing
 */
public record ArchivedSettings(Configuration configuration, Optional<String> caveat) {
    /**
     * Takes the settings from the archive's history, or else from the full manifest of the rebuild's {@code backup}.
     *
     * @throws RebuildException if the history is needed but damaged
     */
    static ArchivedSettings find(ArchiveStore store, RequestedState at, RebuildPoint point, Backup backup)
            throws IOException {
        Optional<Head> head = store.findHead(point.generation());
        Optional<Configuration> ofBackup = Optional.ofNullable(backup.configuration());
        boolean aheadOfLog =
                head.filter(end -> end.last().span().lastSeq() < point.seq()).isPresent();
        if (ofBackup.isPresent() && (at instanceof RequestedState.AtBackup || aheadOfLog)) {
            return new ArchivedSettings(ofBackup.get(), Optional.empty());
        }
        SettingsHistory history = readHistory(store, point, head);
        Optional<Configuration> archived = history.newest(change -> switch (at) {
            case RequestedState.Latest _ -> true;
            case RequestedState.AtTime requested ->
                change.millis() <= requested.time().toEpochMilli();
            case RequestedState.AtSeq _, RequestedState.AtBackup _ -> change.seq() <= point.seq();
        });
        if (archived.isPresent()) {
            return new ArchivedSettings(archived.get(), Optional.empty());
        }
        if (ofBackup.isEmpty()) {
            return new ArchivedSettings(
                    Configuration.NONE,
                    Optional.of("The archive has no settings for this moment; repeat your changes of live settings."));
        }
        boolean neverChanged = head.isPresent() && history.version() == 0;
        return new ArchivedSettings(
                ofBackup.get(),
                Optional.of("The settings are those of the backup " + backup.id() + ", without any later change.")
                        .filter(_ -> !neverChanged));
    }

    private static SettingsHistory readHistory(ArchiveStore store, RebuildPoint point, Optional<Head> head)
            throws IOException {
        try {
            return store.settings(
                    point.generation(),
                    point.cluster(),
                    head.map(Head::settingsVersion).orElse(0L));
        } catch (DamagedObjectException e) {
            throw new RebuildException("the live settings are unknown, because " + e.getMessage()
                    + ". To start without them, put ALLOWED_CLIENTS and the others into the nodes' configuration,"
                    + " and set REBUILD_SETTINGS=false");
        }
    }
}

package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.settings.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The recent configurations of one generation of the archive. Immutable.
 *
 * @param cluster the ID of the cluster that has written them
 * @param version a number that grows with each write. The head repeats it, which reveals a return to an older copy.
 * @param changes the configurations, oldest first
 */
record SettingsHistory(String cluster, long version, List<Change> changes) {
    /** Bounds the size of the object. Earlier states have the settings of their backups. */
    static final int MAX_CHANGES = 200;

    /**
     * A configuration, and the moment at which the leader first saw it.
     *
     * @param millis the time in milliseconds since 1970
     * @param seq the last committed transaction
     */
    record Change(long millis, long seq, Configuration configuration) {}

    SettingsHistory {
        changes = List.copyOf(changes.subList(Math.max(0, changes.size() - MAX_CHANGES), changes.size()));
    }

    static SettingsHistory empty(String cluster, long version) {
        return new SettingsHistory(cluster, version, List.of());
    }

    /** Returns a copy with those of the {@code observed} configurations that differ from their predecessors. */
    SettingsHistory with(List<Change> observed) {
        List<Change> all = new ArrayList<>(changes);
        for (Change change : observed) {
            boolean known = all.isEmpty()
                    ? version == 0 && change.configuration().equals(Configuration.NONE)
                    : change.configuration().equals(all.getLast().configuration());
            if (!known) {
                all.add(change);
            }
        }
        return new SettingsHistory(cluster, version, all);
    }

    SettingsHistory nextVersion() {
        return new SettingsHistory(cluster, version + 1, changes);
    }

    /** Returns the newest configuration whose moment {@code matches}. */
    Optional<Configuration> newest(Predicate<Change> matches) {
        return changes.reversed().stream().filter(matches).findFirst().map(Change::configuration);
    }
}

package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.archive.ArchiveGate.Permit;
import io.shareddb.api.admin.backup.archive.ArchiveStore.DamagedObjectException;
import io.shareddb.api.admin.backup.archive.ArchiveStore.Head;
import io.shareddb.api.admin.backup.archive.SettingsHistory.Change;
import io.shareddb.api.admin.settings.Configuration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Adds the changes of the leader's configuration to the {@link SettingsHistory}. Archiver's thread only. */
final class SettingsArchiver {
    /** The interval at which an unchanged history is read, so that a damaged one is replaced. */
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    private final ArchiveStore store;
    private final ArchiveHost host;
    /** The last stored configuration and the later ones, or only the later ones at the start of a leadership. */
    private final List<Change> observed = new ArrayList<>();

    private boolean pending;
    private long version;
    private long checkedNanos;

    SettingsArchiver(ArchiveStore store, ArchiveHost host) {
        this.store = store;
        this.host = host;
    }

    /** Notes the current configuration. A change keeps its time while the target is unreachable. */
    void observe() {
        Configuration current = host.configuration().withReplicated(Map.of()); // The log has those.
        if (observed.isEmpty() || !observed.getLast().configuration().equals(current)) {
            observed.add(new Change(host.millis(), host.history().committed().seq(), current));
            pending = true;
            if (observed.size() > SettingsHistory.MAX_CHANGES) {
                observed.removeFirst();
            }
        }
    }

    /** Returns whether the target may lack the last observed configuration. */
    boolean isPending() {
        return pending;
    }

    /** Forgets the observations, because another leader is responsible for the history now. */
    void reset() {
        observed.clear();
        pending = false;
    }

    /**
     * Stores the observed changes, and returns the version for the next head. Call {@link #observe} first.
     *
     * @param renew whether to write an unchanged history too, which signs it with the current key
     */
    long store(Permit permit, boolean renew) throws IOException {
        if (!pending && !renew && host.nanoTime() - checkedNanos < CHECK_INTERVAL.toNanos()) {
            return version;
        }
        SettingsHistory stored = read(permit);
        SettingsHistory next = stored.with(withoutStored(stored));
        if (!next.equals(stored) || (renew && next.version() > 0)) {
            next = next.nextVersion();
            permit.put(next);
        }
        observed.subList(0, observed.size() - 1).clear();
        pending = false;
        checkedNanos = host.nanoTime();
        version = next.version();
        return version;
    }

    /** Returns the observations that follow the end of {@code stored}. A write can succeed although it has failed. */
    private List<Change> withoutStored(SettingsHistory stored) {
        int last = stored.changes().isEmpty()
                ? -1
                : observed.indexOf(stored.changes().getLast());
        return observed.subList(last + 1, observed.size());
    }

    private SettingsHistory read(Permit permit) throws IOException {
        long expected = permit.head.map(Head::settingsVersion).orElse(0L);
        try {
            return store.settings(permit.generation, permit.owner.cluster(), expected);
        } catch (DamagedObjectException e) {
            host.recordEvent(
                    "warn",
                    "The archive has lost its earlier settings",
                    e.getMessage() + ". A rebuild of an earlier moment takes the settings of its backup.");
            return SettingsHistory.empty(permit.owner.cluster(), expected + 1);
        }
    }
}

package io.shareddb.api.admin.backup.store;

import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The backups of the whole cluster. There is no index: every lookup queries all stores, so a new cluster finds the
 * backups of a lost one. Thread-safe; methods block.
 *
 * @param names maps a node's id to its name
 */
public record BackupCatalog(
        DirectoryStore directory, Optional<TargetStore> target, NodeRequests nodes, Function<NodeId, String> names) {
    /**
     * The backups found in all stores.
     *
     * @param items the backups, newest first
     * @param warnings one message for each store that did not respond
     */
    public record Listing(List<StoredBackup> items, List<String> warnings) {}

    private record Source(BackupStore store, PendingListing contents) {}

    /** The pending listing of one store. For a peer, the request has already been sent. */
    private interface PendingListing {
        List<Backup> await() throws IOException;
    }

    public Listing list() {
        List<Source> sources = new ArrayList<>();
        sources.add(new Source(directory, directory::list));
        Peers.broadcast(nodes, node -> PeerStore.listRequest()).responses().forEach((node, response) -> {
            PeerStore peer = new PeerStore(names.apply(node), node, nodes);
            sources.add(new Source(peer, () -> peer.awaitList(response)));
        });
        target.ifPresent(store -> sources.add(new Source(store, store::list)));
        Map<String, StoredBackup> found = new HashMap<>();
        List<String> warnings = new ArrayList<>();
        for (Source source : sources) {
            try {
                for (Backup backup : source.contents().await()) {
                    found.computeIfAbsent(backup.id(), id -> new StoredBackup(backup, new ArrayList<>()))
                            .stores()
                            .add(source.store());
                }
            } catch (IOException e) {
                warnings.add("Some backups may be missing: " + e.getMessage());
            }
        }
        Comparator<StoredBackup> oldestFirst =
                Comparator.comparing(item -> item.backup().time());
        return new Listing(
                found.values().stream().sorted(oldestFirst.reversed()).toList(), warnings);
    }

    /**
     * Returns the backup with the given id or file name, or else the only backup with the given name.
     *
     * @throws ProblemException if no backup matches, or if the name is ambiguous
     */
    public StoredBackup find(String idOrName) {
        Listing listing = list();
        List<StoredBackup> found = listing.items().stream()
                .filter(item -> idOrName.equals(item.backup().id())
                        || idOrName.equals(item.backup().file()))
                .toList();
        if (found.isEmpty()) {
            found = listing.items().stream()
                    .filter(item -> idOrName.equals(item.backup().name()))
                    .toList();
        }
        if (found.size() > 1) {
            throw new ProblemException(
                    Problem.conflict(found.size() + " backups have the name " + idOrName + " (expected: an id)"));
        }
        return found.stream()
                .findFirst()
                .orElseThrow(() -> new ProblemException(new Problem(
                        404,
                        "no-such-backup",
                        "Backup " + idOrName + " does not exist",
                        ("shareddb backup list shows all backups. " + String.join(" ", listing.warnings())).strip())));
    }

    /** Writes a changed manifest to each of {@code stores} that this node can write to. */
    public void update(Backup backup, List<BackupStore> stores) throws IOException {
        if (stores.contains(directory)) {
            directory.update(backup);
        }
        if (target.filter(stores::contains).isPresent()) {
            target.orElseThrow().update(backup);
        }
    }
}

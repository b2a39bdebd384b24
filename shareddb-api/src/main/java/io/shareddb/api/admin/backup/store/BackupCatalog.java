package io.shareddb.api.admin.backup.store;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.api.admin.remote.Peers;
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
 * The backups of the whole cluster. Nothing is indexed: each question asks all places, so a new cluster finds the
 * backups of a lost one. Thread-safe; blocks.
 *
 * @param names of nodes
 */
public record BackupCatalog(
        DirectoryStore directory, Optional<S3Store> bucket, NodeRequests nodes, Function<NodeId, String> names) {
    /**
     * What was found.
     *
     * @param items newest first
     * @param warnings one for each place that did not answer
     */
    public record Listing(List<StoredBackup> items, List<String> warnings) {}

    private record Source(BackupStore store, Contents contents) {}

    /** The backups of one store. A peer's request is already under way. */
    private interface Contents {
        List<Backup> await() throws IOException;
    }

    public Listing list() {
        List<Source> sources = new ArrayList<>();
        sources.add(new Source(directory, directory::list));
        Peers.askAll(nodes, node -> PeerStore.listRequest()).responses().forEach((node, response) -> {
            PeerStore peer = new PeerStore(names.apply(node), node, nodes);
            sources.add(new Source(peer, () -> peer.listed(response)));
        });
        bucket.ifPresent(store -> sources.add(new Source(store, store::list)));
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
     * The backup with this id or file name, or the only one with this name.
     *
     * @throws ProblemException if there is none
     */
    public StoredBackup find(String wanted) {
        Listing listing = list();
        List<StoredBackup> found = listing.items().stream()
                .filter(item -> wanted.equals(item.backup().id())
                        || wanted.equals(item.backup().file()))
                .toList();
        if (found.isEmpty()) {
            found = listing.items().stream()
                    .filter(item -> wanted.equals(item.backup().name()))
                    .toList();
        }
        if (found.size() > 1) {
            throw new ProblemException(
                    Problem.conflict(found.size() + " backups have the name " + wanted + " (expected: an id)"));
        }
        return found.stream()
                .findFirst()
                .orElseThrow(() -> new ProblemException(new Problem(
                        404,
                        "no-such-backup",
                        "Backup " + wanted + " does not exist",
                        ("shareddb backup list shows all backups. " + String.join(" ", listing.warnings())).strip())));
    }

    /** Writes a changed manifest to those of {@code stores} that this node can write to. */
    public void update(Backup backup, List<BackupStore> stores) throws IOException {
        if (stores.contains(directory)) {
            directory.update(backup);
        }
        if (bucket.filter(stores::contains).isPresent()) {
            bucket.orElseThrow().update(backup);
        }
    }
}

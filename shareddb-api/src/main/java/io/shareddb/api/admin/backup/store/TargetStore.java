package io.shareddb.api.admin.backup.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.engine.snapshot.FilesWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores backups in the bucket or directory that {@code BACKUP_TARGET} names. Thread-safe. */
public final class TargetStore implements BackupStore {
    private static final Logger log = LoggerFactory.getLogger(TargetStore.class);
    private static final int CHUNK_BYTES = 2 << 20;

    private final ObjectStore objects;

    // The key is the backup's id and the object's version.
    private volatile Map<String, Backup> manifestCache = Map.of();

    /**
     * The backups in the store.
     *
     * @param complete the backups whose file has the size in the manifest
     * @param problems one message for each other backup, including those whose manifest cannot be parsed
     */
    public record Inventory(List<Backup> complete, List<String> problems) {}

    public TargetStore(ObjectStore objects) {
        this.objects = objects;
    }

    public ObjectStore objects() {
        return objects;
    }

    @Override
    public String name() {
        return objects.name();
    }

    /** Uploads the file as {@link ObjectStore#upload} describes, and then its manifest. */
    public void add(Backup backup, Path file, Path journal, FilesWriter.Progress progress) throws IOException {
        objects.upload(backup.file(), file, journal, progress);
        update(backup);
    }

    /** Replaces the manifest. */
    public void update(Backup backup) throws IOException {
        objects.put(backup.id() + Backup.MANIFEST_SUFFIX, backup.toJson());
    }

    @Override
    public List<Backup> list() throws IOException {
        return readManifests(listObjects(), problem -> log.warn("skipping a backup: {}", problem));
    }

    /** Lists the backups, and checks that their files exist. */
    public Inventory inventory() throws IOException {
        Map<String, ObjectStore.Entry> entries = listObjects();
        Inventory inventory = new Inventory(new ArrayList<>(), new ArrayList<>());
        for (Backup backup : readManifests(entries, inventory.problems()::add)) {
            ObjectStore.Entry file = entries.get(backup.file());
            if (file != null && file.bytes() == backup.bytes()) {
                inventory.complete().add(backup);
            } else {
                inventory.problems().add(name() + backup.file() + (file == null ? " is missing" : " has a wrong size"));
            }
        }
        return inventory;
    }

    private Map<String, ObjectStore.Entry> listObjects() throws IOException {
        Map<String, ObjectStore.Entry> entries = new HashMap<>();
        objects.list("", "b-", entry -> entries.put(entry.name(), entry));
        return entries;
    }

    private List<Backup> readManifests(Map<String, ObjectStore.Entry> entries, Consumer<String> problems)
            throws IOException {
        Map<String, Backup> all = new HashMap<>();
        for (ObjectStore.Entry entry : entries.values()) {
            String id = entry.name().replace(Backup.MANIFEST_SUFFIX, "");
            if (Backup.isId(id)) {
                try {
                    Backup cached = manifestCache.get(id + entry.version());
                    all.put(id + entry.version(), cached == null ? manifest(id).withoutTables() : cached);
                } catch (JsonProcessingException e) {
                    problems.accept(name() + entry.name() + " is damaged");
                } catch (NoSuchFileException e) {
                    log.debug("{} was deleted during a listing", id);
                }
            }
        }
        manifestCache = all;
        return List.copyOf(all.values());
    }

    @Override
    public Backup manifest(String id) throws IOException {
        try (InputStream in = objects.open(id + Backup.MANIFEST_SUFFIX, 0)) {
            return Backup.parse(in.readAllBytes());
        }
    }

    @Override
    public byte[] read(Backup backup, long offset) throws IOException {
        return objects.read(backup.file(), offset, (int) Math.min(CHUNK_BYTES, backup.bytes() - offset));
    }

    @Override
    public void delete(Backup backup) throws IOException {
        objects.delete(backup.id() + Backup.MANIFEST_SUFFIX);
        objects.delete(backup.file());
    }
}

package io.shareddb.api.admin.backup.store;

import static io.shareddb.api.admin.backup.store.BackupCodec.SIGNATURE_BYTES;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.engine.backup.DumpException;
import io.shareddb.engine.snapshot.FilesWriter;
import io.shareddb.log.io.Sha256;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores backups in the bucket or directory that {@code BACKUP_TARGET} names. Thread-safe.
 *
 * <p>No other class reads objects, and all content passes {@link #authenticate}. With a key, a small object has a
 * signature before its last byte, where it keeps a JSON object valid. A backup's file stays an ordinary OpenPGP file,
 * so the signatures of its chunks are in {@code FILE.hmac}. A signature also covers the name and the offset.
 */
public final class TargetStore implements BackupStore {
    private static final Logger log = LoggerFactory.getLogger(TargetStore.class);
    private static final int CHUNK_BYTES = 2 << 20;
    private static final int SIGNATURES_PER_REQUEST = 1024;
    private static final int MAX_OBJECT_BYTES = 32 << 20;
    private static final String SIGNATURES_SUFFIX = ".hmac";
    private static final Pattern SIGNATURE_FIELD = Pattern.compile(",\"hmac\":\"([0-9a-f]{80})\"");
    private static final int FIELD_BYTES = 2 * SIGNATURE_BYTES + 10;

    private final ObjectStore objects;
    private final BackupCodec codec;
    private final boolean signed;
    private final Gate gate;

    // The key is the backup's id and the object's version.
    private volatile Map<String, Backup> manifestCache = Map.of();

    /**
     * The backups in the store.
     *
     * @param complete the backups whose file has the size in the manifest
     * @param problems one message for each other backup, including those whose manifest cannot be parsed
     */
    public record Inventory(List<Backup> complete, List<String> problems) {
        /** Returns the complete backups of one cluster. */
        public List<Backup> of(String cluster) {
            return complete.stream().filter(backup -> backup.belongsTo(cluster)).toList();
        }
    }

    /** Decides whether this node may change the target now. */
    @FunctionalInterface
    public interface Gate {
        /** Throws an exception with the reason and the remedy if the target must not be changed. */
        void check() throws IOException;
    }

    /** Creates a store that only reads. */
    public TargetStore(ObjectStore objects, BackupCodec codec) {
        this(objects, codec, () -> {
            throw new IOException(objects.name() + " is open only for reading");
        });
    }

    /** Creates a store that asks {@code gate} before each change. */
    public TargetStore(ObjectStore objects, BackupCodec codec, Gate gate) {
        this.gate = gate;
        this.objects = objects;
        this.codec = codec;
        this.signed = !codec.suffix().isEmpty();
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
        gate.check();
        objects.upload(backup.file(), file, journal, progress);
        if (signed) {
            ByteArrayOutputStream signatures = new ByteArrayOutputStream();
            try (InputStream in = Files.newInputStream(file)) {
                for (long start = 0; start < backup.bytes(); start += CHUNK_BYTES) {
                    signatures.write(codec.sign(chunkName(backup, start), in.readNBytes(CHUNK_BYTES)));
                }
            }
            objects.put(backup.file() + SIGNATURES_SUFFIX, signatures.toByteArray());
        }
        update(backup);
    }

    /** Deletes a damaged file. The manifest remains, so that the log after the backup is kept. */
    public void deleteFile(Backup backup) throws IOException {
        gate.check();
        objects.delete(backup.file());
    }

    /** Replaces the manifest, unless the file has been deleted. */
    public void update(Backup backup) throws IOException {
        gate.check();
        if (!exists(backup.file())) {
            throw new NoSuchFileException(name() + backup.file());
        }
        String key = backup.id() + Backup.MANIFEST_SUFFIX;
        objects.put(key, withSignature(key, backup.toJson()));
    }

    /** Returns whether an object exists and is not empty. */
    public boolean exists(String key) throws IOException {
        try {
            return objects.read(key, 0, 1).length > 0;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Reads the manifest and the whole file of a backup, and returns whether both are intact. */
    public boolean hasIntactCopy(Backup backup, FilesWriter.Progress progress) throws IOException {
        try (DigestOutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), Sha256.newDigest())) {
            copy(backup, 0, out, progress);
            return HexFormat.of().formatHex(out.getMessageDigest().digest()).equals(backup.sha256())
                    && manifest(backup.id()).sha256().equals(backup.sha256());
        } catch (NoSuchFileException | DumpException | JsonProcessingException e) {
            return false;
        }
    }

    /** Returns the stored form of a small object, which must not be empty. */
    public byte[] withSignature(String key, byte[] content) {
        String field = signed ? ",\"hmac\":\"" + HexFormat.of().formatHex(codec.sign(key, content)) + "\"" : "";
        return replaceField(content, content.length - 1, field);
    }

    /** Replaces everything between {@code start} and the last byte. */
    private static byte[] replaceField(byte[] object, int start, String field) {
        return ByteBuffer.allocate(start + field.length() + 1)
                .put(object, 0, start)
                .put(field.getBytes(ISO_8859_1))
                .put(object[object.length - 1])
                .array();
    }

    /** Returns the content of a small object. Throws {@link DumpException} unless it is authentic. */
    public byte[] fetch(String key) throws IOException {
        try (InputStream in = objects.open(key, 0)) {
            byte[] stored = in.readNBytes(MAX_OBJECT_BYTES);
            int start = stored.length - FIELD_BYTES - 1;
            Matcher field =
                    SIGNATURE_FIELD.matcher(start < 0 ? "" : new String(stored, start, FIELD_BYTES, ISO_8859_1));
            // Without a key, a client's rows can be the end of an excerpt.
            return field.matches() && (signed || key.endsWith(".json"))
                    ? authenticate(
                            key, replaceField(stored, start, ""), HexFormat.of().parseHex(field.group(1)))
                    : authenticate(key, stored, new byte[0]);
        }
    }

    private byte[] authenticate(String name, byte[] content, byte[] signature) throws DumpException {
        if (signed ? !codec.isSignature(signature, name, content) : signature.length > 0) {
            throw new DumpException(
                    signed
                            ? "its signature is wrong, or BACKUP_KEY is not the key that wrote it"
                            : "BACKUP_KEY is needed");
        }
        return content;
    }

    /** Returns the manifests of all backups, without their table checksums. */
    public List<Backup> list() throws IOException {
        return readManifests(listObjects(), problem -> log.warn("skipping a backup: {}", problem));
    }

    /** Lists the backups, and checks that their files exist. */
    public Inventory inventory() throws IOException {
        Map<String, ObjectStore.Entry> entries = listObjects();
        Inventory inventory = new Inventory(new ArrayList<>(), new ArrayList<>());
        for (Backup backup : readManifests(entries, inventory.problems()::add)) {
            ObjectStore.Entry file = entries.get(backup.file());
            if (signed && !entries.containsKey(backup.file() + SIGNATURES_SUFFIX)) {
                inventory.problems().add(name() + backup.file() + SIGNATURES_SUFFIX + " is missing");
            } else if (file != null && file.bytes() == backup.bytes()) {
                inventory.complete().add(backup);
            } else {
                inventory.problems().add(name() + backup.file() + (file == null ? " is missing" : " has a wrong size"));
            }
        }
        return inventory;
    }

    private Map<String, ObjectStore.Entry> listObjects() throws IOException {
        Map<String, ObjectStore.Entry> entries = new TreeMap<>();
        objects.list("", "b-", entry -> entries.put(entry.name(), entry));
        return entries;
    }

    private List<Backup> readManifests(Map<String, ObjectStore.Entry> entries, Consumer<String> problems)
            throws IOException {
        Map<String, Backup> all = new TreeMap<>();
        for (ObjectStore.Entry entry : entries.values()) {
            String id = entry.name().replace(Backup.MANIFEST_SUFFIX, "");
            if (Backup.isId(id)) {
                try {
                    Backup cached = manifestCache.get(id + entry.version());
                    all.put(id + entry.version(), cached == null ? manifest(id).summary() : cached);
                } catch (JsonProcessingException | DumpException e) {
                    problems.accept(name() + entry.name() + " is damaged or has another BACKUP_KEY");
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
        return Backup.parse(fetch(id + Backup.MANIFEST_SUFFIX));
    }

    @Override
    public byte[] read(Backup backup, long offset) throws IOException {
        long start = offset - offset % CHUNK_BYTES;
        byte[] chunk = objects.read(backup.file(), start, (int) Math.min(CHUNK_BYTES, backup.bytes() - start));
        return restOfChunk(backup, offset, chunk, signatures(backup, start, 1));
    }

    /** Copies a backup's file from {@code from} on. {@code progress} receives the offset after each chunk. */
    public void copy(Backup backup, long from, OutputStream out, FilesWriter.Progress progress) throws IOException {
        long start = from - from % CHUNK_BYTES;
        try (InputStream in = objects.open(backup.file(), start)) {
            InputStream signatures = InputStream.nullInputStream();
            for (; start < backup.bytes(); start += CHUNK_BYTES) {
                if (signatures.available() == 0) {
                    signatures = signatures(backup, start, SIGNATURES_PER_REQUEST);
                }
                out.write(restOfChunk(backup, Math.max(from, start), in.readNBytes(CHUNK_BYTES), signatures));
                progress.onProgress(Math.min(backup.bytes(), start + CHUNK_BYTES));
            }
        }
    }

    /** Returns the signatures of up to {@code chunks} chunks, from the one at {@code start} on. */
    private InputStream signatures(Backup backup, long start, int chunks) throws IOException {
        long at = start / CHUNK_BYTES * SIGNATURE_BYTES;
        return new ByteArrayInputStream(
                signed ? objects.read(backup.file() + SIGNATURES_SUFFIX, at, chunks * SIGNATURE_BYTES) : new byte[0]);
    }

    /** Authenticates the chunk that contains {@code offset}, and returns its bytes from there on. */
    private byte[] restOfChunk(Backup backup, long offset, byte[] chunk, InputStream signatures) throws IOException {
        byte[] signature = signatures.readNBytes(SIGNATURE_BYTES);
        int skipped = (int) Math.min(chunk.length, offset % CHUNK_BYTES);
        return Arrays.copyOfRange(authenticate(chunkName(backup, offset), chunk, signature), skipped, chunk.length);
    }

    private static String chunkName(Backup backup, long offset) {
        return backup.file() + " " + backup.sha256() + " " + offset / CHUNK_BYTES;
    }

    @Override
    public void delete(Backup backup) throws IOException {
        gate.check();
        objects.delete(backup.id() + Backup.MANIFEST_SUFFIX);
        objects.delete(backup.file());
        objects.delete(backup.file() + SIGNATURES_SUFFIX);
    }
}

package io.shareddb.api.admin.backup.archive;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.ObjectStore;
import io.shareddb.api.admin.backup.store.TargetStore;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.backup.DumpException;
import io.shareddb.log.history.LogExcerpt;
import io.shareddb.log.history.LogExcerpt.Span;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.position.LogMark;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * Reads the archived log in a backup target; {@link ArchiveGate} writes it. Thread-safe; methods block.
 *
 * <pre>
 * log/GENERATION/owner.json        the {@link Owner}
 * log/GENERATION/head.json         the {@link Head}; written after the excerpts that it covers
 * log/GENERATION/settings.json     the {@link SettingsHistory}; written before the head that counts on it
 * log/GENERATION/NAME.log          a zstd frame with a {@link LogExcerpt}, encrypted like a backup
 * log/GENERATION/damaged-NAME.log  the finding of a verification that the excerpt cannot be read
 * </pre>
 *
 * <p>{@link StoredExcerpt} describes the names. A generation belongs to one cluster.
 */
final class ArchiveStore {
    static final String OWNER = "owner.json";
    static final String HEAD = "head.json";
    static final String SETTINGS = "settings.json";
    static final String DAMAGED = "damaged-";
    private static final String SETTINGS_VERSION = "settingsVersion";
    private static final String ROOT = "log/";
    private static final Pattern GENERATION = Pattern.compile("\\d{6}/");
    private static final int BUFFER_BYTES = 8 << 10;
    private static final int MAX_LINKS = 4096;

    private final TargetStore target;
    private final BackupCodec codec;
    private final Map<Link, Boolean> links = new ConcurrentHashMap<>();

    /**
     * The cluster that writes a generation.
     *
     * @param family the name of the engine family in the cluster's log
     * @param sinceMillis the start of the generation, in milliseconds since 1970
     */
    record Owner(String cluster, String family, long sinceMillis) {}

    /**
     * The end of a generation. It identifies the history, and reveals the loss of the newest excerpts.
     *
     * @param owner a copy, which keeps the loss of one small object from making a whole generation useless
     * @param completeMillis the time up to which the archive has every commit, in milliseconds since 1970
     * @param writtenMillis the time of writing, which shows that the cluster runs
     * @param heartbeatMillis the longest interval between two heads of a running cluster
     * @param abandoned the IDs of the backups whose history the cluster has left, as by a return to old disks
     * @param settingsVersion the {@linkplain SettingsHistory#version version} of the settings, or 0 if there are none
     */
    record Head(
            Owner owner,
            StoredExcerpt last,
            long completeMillis,
            long writtenMillis,
            long heartbeatMillis,
            List<String> abandoned,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long settingsVersion) {
        LogMark mark() {
            return last.span().end();
        }
    }

    private record Link(Span span, LogMark mark) {}

    /** Receives the excerpts of a listing. */
    @FunctionalInterface
    interface ExcerptVisitor {
        void visit(StoredExcerpt excerpt) throws IOException;
    }

    /** Thrown for an object that is missing or whose content is wrong, so that a retry cannot help. */
    static final class DamagedObjectException extends IOException {
        private static final long serialVersionUID = 1;

        DamagedObjectException(String object, Exception cause) {
            super(
                    object
                            + (cause instanceof NoSuchFileException
                                    ? " is missing"
                                    : " is damaged or unreadable (" + FailureText.of(cause) + ")"),
                    cause);
        }
    }

    ArchiveStore(ObjectStore objects, BackupCodec codec) {
        this.target = new TargetStore(objects, codec);
        this.codec = codec;
    }

    TargetStore target() {
        return target;
    }

    BackupCodec codec() {
        return codec;
    }

    /** Returns the numbers of the generations, newest first. */
    List<Integer> generations() throws IOException {
        List<Integer> numbers = new ArrayList<>();
        target.objects().list(ROOT, "", entry -> {
            if (GENERATION.matcher(entry.name()).matches()) {
                numbers.add(Integer.parseInt(entry.name().replace("/", "")));
            }
        });
        numbers.sort(Comparator.reverseOrder());
        return numbers.isEmpty() || isClaimed(numbers.get(0)) ? numbers : numbers.subList(1, numbers.size());
    }

    /** Returns false for the folder that an interrupted claim leaves in a directory. */
    private boolean isClaimed(int generation) throws IOException {
        AtomicBoolean found = new AtomicBoolean(target.exists(folder(generation) + OWNER));
        if (!found.get()) {
            target.objects()
                    .list(
                            folder(generation),
                            "",
                            entry -> found.compareAndSet(false, !entry.name().startsWith(".")));
        }
        return found.get();
    }

    static String folder(int generation) {
        return String.format(Locale.ROOT, "%s%06d/", ROOT, generation);
    }

    Owner owner(int generation) throws IOException {
        Optional<Head> head = findHead(generation);
        return head.isPresent() ? head.get().owner() : readJson(folder(generation) + OWNER, Owner.class);
    }

    /** Returns the owners by generation, newest first. Omits those that are damaged or have a retired key. */
    Map<Integer, Owner> readableOwners() throws IOException {
        Map<Integer, Owner> owners = new LinkedHashMap<>();
        for (int generation : generations()) {
            try {
                owners.put(generation, owner(generation));
            } catch (DamagedObjectException e) {
                if (owners.isEmpty()) { // An older generation must never pass for the newest.
                    throw e;
                }
            }
        }
        return owners;
    }

    Head head(int generation) throws IOException {
        return readJson(folder(generation) + HEAD, Head.class);
    }

    /** Returns the head, or empty if it is missing or damaged. */
    Optional<Head> findHead(int generation) throws IOException {
        try {
            return Optional.of(head(generation));
        } catch (DamagedObjectException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the history of the settings, which is empty if the generation has none.
     *
     * @param minVersion the version that the head counts on
     * @throws DamagedObjectException if the history is damaged, was lost, or was replaced by another one
     */
    SettingsHistory settings(int generation, String cluster, long minVersion) throws IOException {
        String key = folder(generation) + SETTINGS;
        if (minVersion == 0 && !target.exists(key)) {
            return SettingsHistory.empty(cluster, 0);
        }
        SettingsHistory history = readJson(key, SettingsHistory.class);
        if (history.version() < minVersion || !history.cluster().equals(cluster)) {
            throw new DamagedObjectException(
                    target.name() + key, new IOException("it is outdated, or belongs to another cluster"));
        }
        return history;
    }

    private <T> T readJson(String key, Class<T> type) throws IOException {
        try {
            if (!(ClusterJson.mapper().readTree(fetch(key)) instanceof ObjectNode json)) {
                throw new DamagedObjectException(target.name() + key, new IOException("the JSON is not valid"));
            }
            if (type == Head.class && !json.has(SETTINGS_VERSION)) { // The only optional field.
                json.put(SETTINGS_VERSION, 0);
            }
            return ClusterJson.mapper()
                    .readerFor(type)
                    .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                    .with(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                    .readValue(json);
        } catch (JsonProcessingException e) {
            throw new DamagedObjectException(target.name() + key, new IOException("the JSON is not valid", e));
        }
    }

    private byte[] fetch(String key) throws IOException {
        try {
            return target.fetch(key);
        } catch (NoSuchFileException | DumpException e) {
            throw new DamagedObjectException(target.name() + key, e);
        }
    }

    /** Lists the excerpts by their first index. Excerpts of different leaders may overlap. */
    void listExcerpts(int generation, ExcerptVisitor visitor) throws IOException {
        list(generation, "", visitor);
    }

    /** Returns the last excerpt that continues {@code first}. A lost leader may have written some after its head. */
    StoredExcerpt lastFrom(int generation, StoredExcerpt first) throws IOException {
        List<StoredExcerpt> next = new ArrayList<>();
        target.objects()
                .list(
                        folder(generation),
                        first.span().end().text(),
                        entry -> StoredExcerpt.parse(entry.name())
                                .filter(excerpt -> excerpt.span().lastIndex()
                                        > first.span().lastIndex())
                                .ifPresent(next::add));
        return next.isEmpty() ? first : lastFrom(generation, next.get(next.size() - 1));
    }

    /** Returns the excerpts that a verification could not read. */
    Set<StoredExcerpt> damagedExcerpts(int generation) throws IOException {
        Set<StoredExcerpt> damaged = new HashSet<>();
        list(generation, DAMAGED, damaged::add);
        return damaged;
    }

    private void list(int generation, String prefix, ExcerptVisitor visitor) throws IOException {
        target.objects().list(folder(generation), prefix, entry -> {
            Optional<StoredExcerpt> excerpt = StoredExcerpt.parse(entry.name().substring(prefix.length()));
            if (excerpt.isPresent() && entry.bytes() > 0) {
                visitor.visit(excerpt.get());
            }
        });
    }

    boolean exists(int generation, StoredExcerpt excerpt) throws IOException {
        return target.exists(folder(generation) + excerpt.fileName());
    }

    /** Returns whether an excerpt has {@code mark}. Reads the excerpt once if its name does not decide. */
    boolean contains(int generation, StoredExcerpt excerpt, LogMark mark) throws IOException {
        Span span = excerpt.span();
        if (mark.index() < span.firstIndex() || mark.index() >= span.lastIndex()) {
            return mark.equals(span.start()) || mark.equals(span.end());
        }
        Boolean linked = links.get(new Link(span, mark));
        if (linked == null) {
            linked = read(generation, excerpt).contains(mark);
            if (links.size() >= MAX_LINKS) {
                links.clear();
            }
            links.put(new Link(span, mark), linked);
        }
        return linked;
    }

    byte[] encode(LogExcerpt excerpt) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new BufferedOutputStream(
                new ZstdOutputStream(codec.encrypt(bytes), 1).setChecksum(true), BUFFER_BYTES)) {
            excerpt.write(out);
        }
        return bytes.toByteArray();
    }

    LogExcerpt read(int generation, StoredExcerpt excerpt) throws IOException {
        return decode(generation, excerpt, fetch(generation, excerpt));
    }

    /** Returns the stored form of an excerpt, for {@link #decode}. */
    byte[] fetch(int generation, StoredExcerpt excerpt) throws IOException {
        return fetch(folder(generation) + excerpt.fileName());
    }

    /** Decodes an excerpt, and checks that it is the one that its name promises. */
    LogExcerpt decode(int generation, StoredExcerpt name, byte[] stored) throws DamagedObjectException {
        try (InputStream in = new BufferedInputStream(
                new ZstdInputStream(codec.decode(new ByteArrayInputStream(stored))), BUFFER_BYTES)) {
            LogExcerpt excerpt = LogExcerpt.read(in);
            if (in.read() >= 0
                    || !excerpt.span().equals(name.span())
                    || !excerpt.contains(name.span().end())) {
                throw new IOException("its content does not match its name");
            }
            return excerpt;
        } catch (IOException e) {
            throw new DamagedObjectException(target.name() + folder(generation) + name.fileName(), e);
        }
    }
}

package io.shareddb.api.admin.backup.store;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.shareddb.api.admin.settings.Configuration;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.log.position.LogMark;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The manifest of a backup or of an uploaded dump.
 *
 * @param at the time of the backed-up state or of the upload, in ISO 8601 format and UTC
 * @param seq the last transaction in the backup; null for an uploaded dump
 * @param source the cluster and the engine that were backed up; null for an uploaded dump
 * @param database the default database for statements before the first {@code USE}; may be empty
 * @param sha256 the file's hash, in hexadecimal
 * @param node the node that wrote the backup
 * @param tables the table checksums; omitted in listings
 * @param configuration the live settings; null in listings, for an uploaded dump, and in older manifests
 */
public record Backup(
        String id,
        String name,
        Kind kind,
        String at,
        @Nullable String seq,
        @Nullable Source source,
        String database,
        String file,
        long bytes,
        String sha256,
        double seconds,
        String node,
        String createdBy,
        Verification verification,
        List<TableChecksum> tables,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Configuration configuration) {
    static final String MANIFEST_SUFFIX = ".json";

    private static final Pattern ID_PATTERN = Pattern.compile("b-\\d{8}-\\d{6}-[0-9a-f]{4}");
    private static final DateTimeFormatter ID_TIME_FORMAT =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The origin of a backup. Retention deletes only scheduled backups. */
    public enum Kind {
        manual,
        scheduled,
        uploaded
    }

    /**
     * The source of a backup.
     *
     * @param cluster the cluster's id
     * @param engine the engine's product and version
     * @param position the engine's position
     * @param mark the {@link LogMark} of the donor at the end of the backup; only a log with this mark may continue it
     * @param key the {@linkplain BackupCodec#keyId ID of the key} that encrypted the file
     * @param variant the engine's {@linkplain EngineKind#variant variant}, or null if it is unknown
     * @param options the engine's {@linkplain io.shareddb.engine.spi.EngineProvider#requiredOptions required options}
     * @param differences a description of each object that the backup does not reproduce exactly
     */
    public record Source(
            String cluster,
            String engine,
            String position,
            String mark,
            String key,
            @Nullable String variant,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> options,
            List<String> differences) {
        public Source {
            mark = LogMark.parse(mark).text();
            // Older manifests lack these lists.
            options = options == null ? List.of() : List.copyOf(options);
            differences = differences == null ? List.of() : List.copyOf(differences);
        }
    }

    /**
     * The result of the last attempt to load a backup. The {@code state} is {@code none}, {@code ok} or {@code failed}.
     *
     * @param needsDatabase true if an uploaded dump failed because it names no database; otherwise null
     */
    public record Verification(
            String state,
            @Nullable String at,
            @Nullable String reason,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Boolean needsDatabase) {
        public static final Verification NONE = new Verification("none", null, null);

        public Verification(String state, @Nullable String at, @Nullable String reason) {
            this(state, at, reason, null);
        }

        /** Returns the failure of an uploaded dump that names no database. */
        public static Verification awaitingDatabase(String at, String reason) {
            return new Verification("failed", at, reason, true);
        }

        /** Returns whether the file is a dump that can be loaded only once a user has named its database. */
        public boolean awaitsDatabase() {
            return needsDatabase != null && needsDatabase;
        }

        public boolean failed() {
            return state.equals("failed");
        }

        /** Returns whether no attempt has shown yet that the backup is usable, or that its file is not. */
        public boolean undecided() {
            return state.equals("none");
        }
    }

    public Backup {
        if (!isId(id) || !file.matches(id + "\\.(?!json)[a-z]+(\\.gz)?(\\.gpg)?")) {
            throw new IllegalArgumentException(
                    "file: " + file + " (expected: the id, a format such as .sql, then [.gz][.gpg])");
        }
        at = Instant.parse(at).toString();
        tables = List.copyOf(tables);
        Objects.requireNonNull(verification);
    }

    public static boolean isId(String text) {
        return ID_PATTERN.matcher(text).matches();
    }

    public static String newId(Instant now) {
        return "b-" + ID_TIME_FORMAT.format(now) + "-"
                + UUID.randomUUID().toString().substring(0, 4);
    }

    static Backup parse(byte[] json) throws IOException {
        return ClusterJson.mapper().readValue(json, Backup.class);
    }

    byte[] toJson() throws IOException {
        return ClusterJson.mapper().writerWithDefaultPrettyPrinter().writeValueAsBytes(this);
    }

    public Instant time() {
        return Instant.parse(at);
    }

    /** Returns whether the cluster with the given id wrote this backup. */
    public boolean belongsTo(@Nullable String clusterId) {
        return source != null && source.cluster().equals(clusterId);
    }

    /** Returns the last transaction in a backup that a cluster has written. */
    public long lastSeq() {
        return Long.parseLong(seq);
    }

    /** Returns the mark that identifies the history of a backup that a cluster has written. */
    public LogMark mark() {
        return LogMark.parse(Objects.requireNonNull(source).mark());
    }

    /** Returns whether an engine of the same series as {@code engine} wrote this backup. */
    public boolean runsOn(EngineKind engine) {
        return source != null && (source.engine() + ".").startsWith(engine.series() + ".");
    }

    /** Returns why an engine of {@code variant} would misread the files of this backup, or empty if it would not. */
    public Optional<String> findVariantProblem(@Nullable String variant) {
        return Optional.ofNullable(source)
                .map(Source::variant)
                .filter(written -> variant != null && !written.equals(variant) && !file.startsWith(id + ".sql"))
                .map(written -> id + " has the files of an engine with " + written + ", but this node has " + variant
                        + ". Use the same platform, or move the data with a dump");
    }

    /** Names the options of this backup that are not among a node's required options, if there are any. */
    public Optional<String> findMissingOptions(List<String> nodeOptions) {
        List<String> missing = source == null
                ? List.of()
                : source.options().stream()
                        .filter(option -> !nodeOptions.contains(option))
                        .toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(id + " comes from an engine with options that this node's ENGINE_OPTIONS lack: "
                        + String.join(" ", missing));
    }

    /**
     * Returns whether this backup holds an engine's data files. An engine may start on them without their options, and
     * notice only later that it cannot read a table. Rows, in contrast, either load or fail at once.
     */
    public boolean holdsFiles() {
        return file.startsWith(id + ".files") || file.startsWith(id + ".tar");
    }

    /** Returns whether a rebuild can start from this backup. An SQL dump lacks the exact accounts and settings. */
    public boolean canSeedRebuild() {
        return source != null && !file.startsWith(id + ".sql") && !verification.failed();
    }

    public Backup with(Verification newVerification, List<TableChecksum> newTables) {
        return with(newVerification, newTables, configuration);
    }

    private Backup with(
            Verification newVerification, List<TableChecksum> newTables, @Nullable Configuration newConfiguration) {
        return new Backup(
                id,
                name,
                kind,
                at,
                seq,
                source,
                database,
                file,
                bytes,
                sha256,
                seconds,
                node,
                createdBy,
                newVerification,
                newTables,
                newConfiguration);
    }

    public Backup withDatabase(String newDatabase) {
        return new Backup(
                id,
                name,
                kind,
                at,
                seq,
                source,
                newDatabase,
                file,
                bytes,
                sha256,
                seconds,
                node,
                createdBy,
                verification,
                tables,
                configuration);
    }

    /** Returns the manifest as listings show it, without the tables and the configuration. */
    public Backup summary() {
        return with(verification, List.of(), null);
    }
}

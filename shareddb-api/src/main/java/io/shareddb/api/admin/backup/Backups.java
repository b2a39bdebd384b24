package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.PointInTimeInstances.PointInTimeInstance;
import io.shareddb.api.admin.backup.archive.ContinuousArchive;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCatalog;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.DirectoryStore;
import io.shareddb.api.admin.backup.store.StoredBackup;
import io.shareddb.api.admin.backup.store.TargetStore;
import io.shareddb.api.admin.monitor.BackupStatus.Step;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.backup.BackupEngine;
import io.shareddb.engine.backup.DumpException;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.dump.Compression;
import io.shareddb.engine.snapshot.FilesWriter;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.Sha256;
import io.shareddb.log.position.EnginePosition;
import java.io.BufferedInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Creates, receives and verifies backups on this node. Thread-safe; methods block. */
public final class Backups {
    private static final int COPY_BUFFER_BYTES = 256 << 10;
    private static final Duration CATCH_UP_INTERVAL = Duration.ofMillis(200);

    private final BackupHost host;
    private final BackupCatalog catalog;
    private final RestorePointResolver resolver;
    private final PointInTimeInstances instances;
    private final ClusterMonitor monitor;
    private final BackupRecorder recorder;
    private final Optional<ContinuousArchive> archive;
    private final ReentrantLock dumpLock = new ReentrantLock(true);
    private final Set<String> uploading = ConcurrentHashMap.newKeySet(); // The IDs of backups.

    /**
     * A request for a backup, with the name of the user who made it.
     *
     * @param snapshot whether to write a snapshot instead of a dump, if the family has both
     */
    public record BackupRequest(String name, Backup.Kind kind, String requestedBy, boolean snapshot) {}

    Backups(
            BackupHost host,
            BackupCatalog catalog,
            RestorePointResolver resolver,
            PointInTimeInstances instances,
            ClusterMonitor monitor,
            BackupRecorder recorder,
            Optional<ContinuousArchive> archive) {
        this.archive = archive;
        this.host = host;
        this.catalog = catalog;
        this.monitor = monitor;
        this.recorder = recorder;
        this.resolver = resolver;
        this.instances = instances;
    }

    /** Fails with a {@link ProblemException} if the engine family does not support backups. */
    public void requireSupport() {
        var _ = host.backupEngine();
    }

    /** Fails with a {@link ProblemException} unless the engine family can write SQL dumps. */
    public void requireSqlSupport() {
        if (!host.backupEngine().fileSuffix().equals(".sql")) {
            throw new ProblemException(Problem.notSupported("a backup in SQL"));
        }
    }

    /** Dumps this node's engine and records the outcome. A cancellation is no failure. */
    StoredBackup create(BackupRequest request, boolean verify, BackupJob job) throws IOException, InterruptedException {
        Step step = Step.create;
        String id = null;
        boolean interrupted = false;
        recorder.started(request.name());
        try {
            StoredBackup stored = storedLocally(dump(request, job));
            id = stored.backup().id();
            step = Step.upload;
            stored = copyToTarget(stored, job);
            step = Step.verify;
            stored = verify ? verify(stored, job) : stored;
            recorder.succeeded(stored.backup());
            return stored;
        } catch (IOException | InterruptedException | RuntimeException | OutOfMemoryError e) {
            interrupted =
                    e instanceof InterruptedException || Thread.currentThread().isInterrupted();
            if (!interrupted) {
                recorder.failed(request.name(), id, step, FailureText.of(e));
            }
            throw e;
        } finally {
            recorder.ended(request.name(), interrupted);
        }
    }

    private Backup dump(BackupRequest request, BackupJob job) throws IOException, InterruptedException {
        dumpLock.lockInterruptibly();
        try (PendingFile file = new PendingFile(request)) {
            Engine engine = host.engine().administer();
            TaskContext taskContext = new TaskContext(host.scratchDirectory(), phase -> {
                var _ = host.engine(); // Throws if this node is about to become the leader.
                job.report(phase, catalog.directory().directory());
            });
            // A follower learns of commits in batches, but a backup must contain every acknowledged one.
            long leaderSeq = host.fetchLeaderSeq();
            while (host.history().committed().seq() < leaderSeq) {
                taskContext.report("Waiting for the log to catch up");
                host.history().awaitRecentCommit(leaderSeq);
            }
            EnginePosition committed = host.history().committed().position();
            while (!host.isLeader() && !engine.awaitApplied(committed, CATCH_UP_INTERVAL)) {
                taskContext.report("Waiting for the engine to catch up");
            }
            BackupEngine writer = host.backupEngine();
            Optional<BackupEngine.Snapshot> snapshot = request.snapshot()
                    ? writer.snapshot(() -> file.begin(false, true), taskContext, job::percent)
                    : Optional.empty();
            boolean hasKey = !host.settings().codec().suffix().isEmpty();
            snapshot.flatMap(BackupEngine.Snapshot::warning)
                    .map(warning -> hasKey ? warning : warning + "; without BACKUP_KEY, the rows are not encrypted")
                    .ifPresent(warning -> monitor.recordEvent(
                            "backup", "warn", null, "Backup " + request.name() + " is not a file copy", warning));
            BackupEngine.Dump dump = snapshot.isPresent()
                    ? new BackupEngine.Dump(
                            snapshot.get().position(), List.of(), snapshot.get().differences())
                    : writer.dump(() -> file.begin(true, true), taskContext, job::percent);
            String format = snapshot.map(BackupEngine.Snapshot::fileSuffix)
                    .orElse(writer.fileSuffix() + BackupCodec.COMPRESSED_SUFFIX);
            EngineInfo info = engine.info();
            String seq = String.valueOf(resolver.seqAt(dump.position()));
            String cluster = String.valueOf(monitor.view().id());
            Backup.Source source = new Backup.Source(
                    cluster,
                    EngineKind.of(info.product(), info.version()).describe(),
                    dump.position().text(),
                    host.history().committed().mark().text(),
                    host.settings().codec().keyId(cluster),
                    info.variant(),
                    host.requiredOptions(),
                    dump.differences());
            if (!dump.differences().isEmpty()) {
                String detail = String.join("\n", dump.differences());
                monitor.recordEvent("backup", "warn", null, "Backup " + request.name() + " is not exact", detail);
            }

            return file.finish(format + host.settings().codec().suffix(), seq, source, "", dump.tables());
        } finally {
            dumpLock.unlock();
        }
    }

    /**
     * Stores an uploaded file unchanged, except that it is encrypted if a key is configured.
     *
     * @param database the default database for a dump that selects none; empty for the cluster's initial database
     */
    public StoredBackup receive(BackupRequest request, String database, InputStream body, BackupJob job)
            throws IOException {
        try (PendingFile file = new PendingFile(request);
                BufferedInputStream in = new BufferedInputStream(body)) {
            boolean encrypt = !BackupCodec.isEncrypted(in);
            String suffix = encrypt
                    ? uploadSuffix(Compression.of(in)) + host.settings().codec().suffix()
                    : host.backupEngine().fileSuffix() + BackupCodec.ENCRYPTED_SUFFIX;
            OutputStream out = file.begin(false, encrypt);
            byte[] chunk = in.readNBytes(COPY_BUFFER_BYTES);
            if (chunk.length == 0) {
                throw new DumpException("the file is empty");
            }
            for (; chunk.length > 0; chunk = in.readNBytes(COPY_BUFFER_BYTES)) {
                job.report("Receiving the file", catalog.directory().directory());
                out.write(chunk);
            }
            return storedLocally(
                    file.finish(suffix, null, null, database.isEmpty() ? host.defaultDatabase() : database, List.of()));
        }
    }

    /** Returns a suffix that a {@link Backup} permits: one word of letters, which only {@code .gz} may follow. */
    private String uploadSuffix(Optional<Compression> compression) {
        String plain = host.backupEngine().fileSuffix();
        return compression
                .map(format -> switch (format) {
                    case GZIP -> plain + format.suffix();
                    case BZIP2 -> ".bz"; // The program bzip2 knows this suffix too.
                    case ZIP, ZSTD, XZ -> format.suffix();
                })
                .orElse(plain);
    }

    /**
     * Verifies an uploaded file, and keeps it only if it can be loaded or merely lacks the name of its database. The
     * file replaces the earlier uploads of its name that lack one.
     */
    public StoredBackup accept(StoredBackup received, BackupJob job) throws IOException, InterruptedException {
        StoredBackup verified;
        try {
            deleteIncompleteUploads(received.backup());
            verified = record(load(received, job), received);
        } catch (IOException | InterruptedException | RuntimeException e) {
            if (needsDatabase(e)) {
                throw new ProblemException(databaseRequired(received.backup()));
            }
            received.delete();
            throw e;
        }
        return copyToTarget(verified, job);
    }

    private void deleteIncompleteUploads(Backup replacement) throws IOException {
        for (StoredBackup earlier : catalog.list().items()) {
            if (earlier.backup().verification().awaitsDatabase()
                    && earlier.backup().name().equals(replacement.name())) {
                earlier.delete();
            }
        }
    }

    /**
     * Verifies an uploaded dump that {@linkplain Backup.Verification#awaitsDatabase awaits its database}. After a
     * failure, the file stays and awaits another name.
     */
    public StoredBackup acceptWithDatabase(StoredBackup stored, String database, BackupJob job)
            throws IOException, InterruptedException {
        Backup incomplete = stored.manifest();
        catalog.update(incomplete.withDatabase(database), stored.stores());
        StoredBackup verified;
        try {
            verified = record(load(stored, job), stored);
        } catch (IOException | InterruptedException | RuntimeException e) {
            boolean interrupted = Thread.interrupted(); // An interrupted thread cannot sync a file.
            try {
                catalog.update(incomplete, stored.stores());
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
            throw e;
        }
        return copyToTarget(verified, job);
    }

    private static boolean needsDatabase(Exception failure) {
        return failure instanceof DumpException && failure.getCause() instanceof DumpException.NoDatabase;
    }

    private static Problem databaseRequired(Backup upload) {
        return new Problem(
                422,
                "database-required",
                "The dump names no database",
                upload.name() + " names no database. The file is stored, so you only need to choose one.",
                "Run shareddb backup verify " + upload.id() + " --database NAME --wait.");
    }

    /**
     * Verifies a backup by loading it, and records the result in the manifest. With a target, this method also reads
     * the copy there and the log after it, and replaces a damaged copy. The backup is marked as failed only if its file
     * caused the failure.
     */
    public StoredBackup verify(StoredBackup stored, BackupJob job) throws IOException, InterruptedException {
        Backup backup = load(stored, job);
        if (archive.isEmpty() || predatesEncryption(backup)) {
            return record(backup, stored);
        }
        TargetStore target = archive.get().target();
        StoredBackup checked = stored;
        FilesWriter.Progress progress = progress("Reading the copy in " + target.name(), backup, job);
        if (stored.stores().contains(catalog.directory()) && !target.hasIntactCopy(backup, progress)) {
            monitor.recordEvent(
                    "backup",
                    "warn",
                    null,
                    "Backup " + backup.name() + " is uploaded again",
                    "The copy of " + backup.id() + " in " + target.name() + " was missing or damaged.");
            target.deleteFile(backup); // The status must not count on that copy if the upload fails.
            checked = copyToTarget(stored, job);
            if (!target.hasIntactCopy(backup, progress)) {
                target.deleteFile(backup);
                throw new IOException(target.name() + " does not return " + backup.file() + " as it was uploaded");
            }
        }
        Optional<String> problem = archive.get().verifyLogAfter(backup, job.taskContext());
        if (problem.isPresent()) {
            String reason = backup.id() + " is intact, but " + problem.get();
            catalog.update(
                    backup.with(new Backup.Verification("none", now().toString(), reason), backup.tables()),
                    checked.stores());
            throw new IOException(reason);
        }
        return record(backup, checked);
    }

    /** Loads the nearest copy into a scratch engine, and returns the manifest with the result. */
    private Backup load(StoredBackup stored, BackupJob job) throws IOException, InterruptedException {
        Backup backup = stored.manifest();
        try (PointInTimeInstance instance = instances.build(resolver.ofBackup(stored), job)) {
            return backup.with(
                    new Backup.Verification(
                            "ok", now().toString(), instance.warning().orElse(null)),
                    instance.tables());
        } catch (DumpException e) {
            Backup.Source source = backup.source();
            if (source != null
                    && !(host.engineKind().map(backup::runsOn).orElse(true)
                            && (predatesEncryption(backup)
                                    || host.settings()
                                            .codec()
                                            .keyIds(source.cluster())
                                            .contains(source.key())))) {
                throw new IOException("the backup needs " + source.engine() + " and its own key: " + e.getMessage(), e);
            }
            Optional<TargetStore> other =
                    catalog.target().filter(target -> stored.stores().indexOf(target) > 0);
            if (other.isPresent()
                    && other.get().hasIntactCopy(backup, progress("Reading the other copy", backup, job))
                    && !catalog.directory().isIntact(backup)) {
                catalog.directory().delete(backup);
                throw new IOException(
                        "the damaged copy on " + catalog.directory().name() + " was deleted; verify " + backup.id()
                                + " again to check the copy in " + other.get().name(),
                        e);
            }
            Backup.Verification failed = needsDatabase(e)
                    ? Backup.Verification.awaitingDatabase(now().toString(), FailureText.of(e))
                    : new Backup.Verification("failed", now().toString(), e.getMessage());
            catalog.update(backup.with(failed, backup.tables()), stored.stores());
            throw e;
        }
    }

    /** Returns true for a plain file, which must not reach an encrypted target. */
    private boolean predatesEncryption(Backup backup) {
        return !backup.file().endsWith(host.settings().codec().suffix());
    }

    private StoredBackup record(Backup verified, StoredBackup stored) throws IOException {
        catalog.update(verified, stored.stores());
        return new StoredBackup(verified.summary(), stored.stores());
    }

    private static FilesWriter.Progress progress(String phase, Backup backup, BackupJob job) {
        return offset -> {
            job.percent(100.0 * offset / backup.bytes());
            job.taskContext().report(phase);
        };
    }

    private StoredBackup copyToTarget(StoredBackup stored, BackupJob job) throws IOException {
        if (catalog.target().isEmpty()) {
            return stored;
        }
        TargetStore target = catalog.target().get();
        Backup backup = stored.backup();
        uploading.add(backup.id());
        try {
            DurableFiles.write(catalog.directory().uploadJournal(backup), "");
            upload(backup, target, progress("Uploading to " + target.name(), backup, job));
        } catch (IOException e) {
            throw new IOException(
                    backup.id() + " is stored only on " + backup.node() + ", which will resume the upload: "
                            + e.getMessage(),
                    e);
        } finally {
            uploading.remove(backup.id());
        }
        return new StoredBackup(backup, List.of(catalog.directory(), target));
    }

    private void upload(Backup backup, TargetStore target, FilesWriter.Progress progress) throws IOException {
        DirectoryStore directory = catalog.directory();
        Path journal = directory.uploadJournal(backup);
        target.add(directory.manifest(backup.id()), directory.file(backup), journal, progress);
        Files.deleteIfExists(journal);
    }

    /** Continues the uploads that a failure or a restart of this node has interrupted. */
    void resumeUploads(TargetStore target) throws IOException {
        DirectoryStore directory = catalog.directory();
        for (Backup backup : directory.list()) {
            // A job can start or finish its own upload between these checks, so the journal is checked twice.
            if (backup.node().equals(directory.name())
                    && !predatesEncryption(backup)
                    && Files.exists(directory.uploadJournal(backup))
                    && !uploading.contains(backup.id())
                    && Files.exists(directory.uploadJournal(backup))) {
                upload(backup, target, offset -> {});
                recorder.passed(backup, Step.upload);
                monitor.recordEvent(
                        "backup",
                        "info",
                        null,
                        "Backup " + backup.name() + " was uploaded",
                        backup.id() + " is in " + target.name());
            }
        }
    }

    private StoredBackup storedLocally(Backup backup) {
        return new StoredBackup(backup.summary(), List.of(catalog.directory()));
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.MILLIS);
    }

    /** A backup file that is being written. Closing it deletes the file unless it was finished. */
    private final class PendingFile implements AutoCloseable {
        private final BackupRequest request;
        private final Path path;
        private MessageDigest digest = Sha256.newDigest();
        private Instant startTime = now();
        private OutputStream disk = OutputStream.nullOutputStream();
        private OutputStream out = disk;

        PendingFile(BackupRequest request) throws IOException {
            this.request = request;
            this.path = catalog.directory().newFile();
        }

        OutputStream begin(boolean compress, boolean encrypt) throws IOException {
            disk.close();
            startTime = now();
            digest = Sha256.newDigest();
            disk = new DigestOutputStream(new FileOutputStream(path.toFile()), digest);
            out = encrypt ? host.settings().codec().encrypt(disk) : disk;
            out = compress ? BackupCodec.compress(out) : out;
            return out;
        }

        Backup finish(
                String suffix,
                @Nullable String seq,
                Backup.@Nullable Source source,
                String database,
                List<TableChecksum> tables)
                throws IOException {
            out.close();
            String id = Backup.newId(startTime);
            Backup backup = new Backup(
                    id,
                    request.name(),
                    request.kind(),
                    startTime.toString(),
                    seq,
                    source,
                    database,
                    id + suffix,
                    Files.size(path),
                    HexFormat.of().formatHex(digest.digest()),
                    Duration.between(startTime, now()).toMillis() / 1000.0,
                    catalog.directory().name(),
                    request.requestedBy(),
                    Backup.Verification.NONE,
                    tables,
                    source == null ? null : host.configuration());
            catalog.directory().add(backup, path);
            return backup;
        }

        @Override
        public void close() throws IOException {
            Files.deleteIfExists(path);
            disk.close();
        }
    }
}

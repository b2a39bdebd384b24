package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCatalog;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.S3Store;
import io.shareddb.api.admin.backup.store.StoredBackup;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.mysql.dump.DumpException;
import io.shareddb.engine.mysql.dump.DumpWriter;
import io.shareddb.engine.mysql.dump.TableChecksum;
import io.shareddb.engine.mysql.dump.Workspace;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.auth.Digests;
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
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Creates, receives and verifies backups on this node. Thread-safe; methods block. */
public final class Backups {
    private static final int COPY_BYTES = 256 << 10;

    private final BackupHost host;
    private final BackupCatalog catalog;
    private final Timeline timeline;
    private final PastStates states;
    private final ClusterMonitor monitor;
    private final ReentrantLock dumping = new ReentrantLock(true);

    /** A request for a backup, with the name of the user who made it. */
    public record Order(String name, Backup.Kind kind, String by) {}

    Backups(Timeline timeline, PastStates states) {
        this.host = timeline.host();
        this.catalog = timeline.catalog();
        this.monitor = timeline.monitor();
        this.timeline = timeline;
        this.states = states;
    }

    /** Dumps this node's engine and records the outcome as a cluster event. */
    StoredBackup create(Order order, boolean verify, Job job) throws IOException, InterruptedException {
        try {
            StoredBackup stored = copyToBucket(local(dump(order, job)), job);
            stored = verify ? verify(stored, job) : stored;
            monitor.happened(
                    "backup",
                    "info",
                    null,
                    "Backup " + order.name() + " was created",
                    stored.backup().id() + " contains the data as of transaction "
                            + stored.backup().seq() + ".");
            return stored;
        } catch (IOException | EngineException | ProblemException e) {
            monitor.happened(
                    "backup", "error", null, "Backup " + order.name() + " failed", String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private Backup dump(Order order, Job job) throws IOException, InterruptedException {
        dumping.lockInterruptibly();
        try (NewFile file = new NewFile(order)) {
            MySqlProcess engine = host.engine();
            Workspace workspace = new Workspace(host.scratchDirectory(), phase -> {
                var unused = host.engine(); // Throws if this node is about to become the leader.
                job.report(phase, catalog.directory().directory());
            });
            Engine administered = engine.administer();
            EnginePosition committed = host.archive().committed().position();
            while (!host.leads() && !holds(administered, committed)) {
                workspace.report("Waiting for the engine to catch up");
            }
            DumpWriter.Result dump = DumpWriter.dump(engine, () -> file.begin(true, true), workspace, job::percent);
            EngineInfo info = administered.info();
            Backup.Source source = new Backup.Source(
                    String.valueOf(monitor.view().id()),
                    EngineKind.of(info.product(), info.version()).describe(),
                    dump.position().text());
            String seq = String.valueOf(timeline.seqAt(dump.position()));
            return file.finish(
                    BackupCodec.COMPRESSED + host.settings().codec().suffix(), seq, source, "", dump.tables());
        } finally {
            dumping.unlock();
        }
    }

    private static boolean holds(Engine engine, EnginePosition position) {
        return engine.awaitApplied(position, Duration.ofMillis(200));
    }

    /** Stores an uploaded file unchanged, except that it is encrypted if a key is configured. */
    public StoredBackup receive(Order order, String database, InputStream body, Job job) throws IOException {
        try (NewFile file = new NewFile(order);
                BufferedInputStream in = new BufferedInputStream(body)) {
            String layer = BackupCodec.layerOf(in);
            boolean encrypt = !layer.equals(BackupCodec.ENCRYPTED);
            OutputStream out = file.begin(false, encrypt);
            byte[] chunk = in.readNBytes(COPY_BYTES);
            if (chunk.length == 0) {
                throw new DumpException("the file is empty");
            }
            for (; chunk.length > 0; chunk = in.readNBytes(COPY_BYTES)) {
                job.report("Receiving the file", catalog.directory().directory());
                out.write(chunk);
            }
            return local(file.finish(
                    layer + (encrypt ? host.settings().codec().suffix() : ""), null, null, database, List.of()));
        }
    }

    /** Verifies an uploaded file and keeps it only if it can be loaded. */
    public StoredBackup accept(StoredBackup received, Job job) throws IOException, InterruptedException {
        StoredBackup verified;
        try {
            verified = verify(received, job);
        } catch (IOException | InterruptedException | RuntimeException e) {
            received.delete();
            throw e;
        }
        return copyToBucket(verified, job);
    }

    /**
     * Verifies a backup by loading it, and records the result in the manifest. A failure is recorded only if the file
     * caused it.
     */
    public StoredBackup verify(StoredBackup stored, Job job) throws IOException, InterruptedException {
        Backup backup = stored.manifest();
        try (PastState state = states.build(timeline.of(stored), job)) {
            backup = backup.with(
                    new Backup.Verification("ok", now().toString(), state.note().orElse(null)), state.tables());
        } catch (DumpException e) {
            catalog.update(
                    backup.with(new Backup.Verification("failed", now().toString(), e.getMessage()), backup.tables()),
                    stored.stores());
            throw e;
        }
        catalog.update(backup, stored.stores());
        return new StoredBackup(backup.withoutTables(), stored.stores());
    }

    private StoredBackup copyToBucket(StoredBackup stored, Job job) throws IOException {
        if (catalog.bucket().isEmpty()) {
            return stored;
        }
        S3Store bucket = catalog.bucket().get();
        try {
            bucket.add(stored.manifest(), catalog.directory().file(stored.backup()), job.workspace());
        } catch (IOException e) {
            throw new IOException(
                    stored.backup().id() + " is stored only on "
                            + stored.backup().node() + ": " + e.getMessage(),
                    e);
        }
        return new StoredBackup(stored.backup(), List.of(catalog.directory(), bucket));
    }

    private StoredBackup local(Backup backup) {
        return new StoredBackup(backup.withoutTables(), List.of(catalog.directory()));
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.MILLIS);
    }

    /** A backup file that is being written. Closing it deletes the file unless it was finished. */
    private final class NewFile implements AutoCloseable {
        private final Order order;
        private final Path path;
        private MessageDigest digest = Digests.newSha256();
        private Instant begun = now();
        private OutputStream disk = OutputStream.nullOutputStream();
        private OutputStream out = disk;

        NewFile(Order order) throws IOException {
            this.order = order;
            this.path = catalog.directory().newFile();
        }

        OutputStream begin(boolean compress, boolean encrypt) throws IOException {
            disk.close();
            begun = now();
            digest = Digests.newSha256();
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
            String id = Backup.newId(begun);
            Backup backup = new Backup(
                    id,
                    order.name(),
                    order.kind(),
                    begun.toString(),
                    seq,
                    source,
                    database,
                    id + ".sql" + suffix,
                    Files.size(path),
                    HexFormat.of().formatHex(digest.digest()),
                    Duration.between(begun, now()).toMillis() / 1000.0,
                    catalog.directory().name(),
                    order.by(),
                    Backup.Verification.NONE,
                    tables);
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

package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.snapshot.FileSnapshots;
import io.shareddb.engine.snapshot.FilesHeader;
import io.shareddb.engine.snapshot.FilesReader;
import io.shareddb.engine.snapshot.FilesWriter;
import io.shareddb.engine.snapshot.SnapshotProgress;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FolderCopy;
import io.shareddb.log.io.Folders;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and receives file snapshots of a managed engine. An outgoing snapshot is first staged in {@code outgoing/} next
 * to the data, so the engine is not blocked during the transfer. An incoming snapshot is first written to
 * {@code incoming/}, so the data stays unchanged until the snapshot is complete.
 */
final class ManagedFileSnapshots implements FileSnapshots {
    private static final Logger log = LoggerFactory.getLogger(ManagedFileSnapshots.class);

    /** The disk space that must remain free. It exceeds the threshold of a node's low disk space warning. */
    private static final long MARGIN_BYTES = 2_200_000_000L;

    private static final long REPORT_INTERVAL_NANOS = 2_000_000_000L;

    private final Path outgoing;
    private final Path incoming;
    private final Path recovery;
    private final ManagedEngineConfig config;
    private final MemoryBudget memory;
    private final Path data;
    private final MySqlFlavor flavor;
    private final String version;
    private final Supplier<EngineAccess> access;
    private final Consumer<Path> install;
    private final ReentrantLock sendLock = new ReentrantLock();
    private final ReentrantLock receiveLock = new ReentrantLock();

    /**
     * Creates an instance without accessing any files.
     *
     * @param access supplies access to the running engine
     * @param install replaces the engine's data with the given directory
     */
    ManagedFileSnapshots(
            ManagedEngineConfig config,
            MemoryBudget memory,
            Path data,
            MySqlFlavor flavor,
            Supplier<EngineAccess> access,
            Consumer<Path> install) {
        this.config = config;
        this.memory = memory;
        this.outgoing = data.resolveSibling("outgoing");
        this.incoming = data.resolveSibling("incoming");
        this.recovery = data.resolveSibling("outgoing.engine");
        this.data = data;
        this.flavor = flavor;
        this.version = config.binaries().version().toString();
        this.access = access;
        this.install = install;
    }

    /** Deletes unfinished snapshots that an earlier operator left behind. */
    void deleteLeftovers() throws IOException, InterruptedException {
        ManagedEngine.killOrphans(recovery.resolve("data"));
        Folders.delete(recovery);
        Folders.delete(outgoing);
        Folders.deleteBuilt(incoming);
    }

    @Override
    public SnapshotSource source() {
        return (out, progress) -> send(out, progress, /* exact= */ false);
    }

    /** Returns a source that reports the exact position of its snapshots, as a backup needs. */
    SnapshotSource exactSource() {
        return (out, progress) -> send(out, progress, /* exact= */ true);
    }

    private EnginePosition send(OutputStream out, Consumer<SnapshotProgress> progress, boolean exact)
            throws IOException {
        if (!sendLock.tryLock()) {
            throw new EngineException("this engine's files are already being copied");
        }
        try {
            EngineAccess engine = access.get();
            flavor.dataDirectoryCopier().check(engine);
            requireFreeSpace(FolderCopy.totalBytes(data));
            Folders.delete(outgoing);
            FilesWriter writer = new FilesWriter(out);
            StagingReporter reporter = new StagingReporter(writer, progress);
            EnginePosition position = exact || flavor.dataDirectoryCopier().needsRecovery()
                    ? copyAndRecover(engine, reporter)
                    : flavor.dataDirectoryCopier().copy(engine, data, outgoing, reporter);
            FilesHeader header = header(position);
            writer.writeFiles(
                    outgoing,
                    header,
                    sentBytes -> progress.accept(new SnapshotProgress(
                            "sending files", 100.0 * sentBytes / Math.max(1, header.bytes()), 0, sentBytes)));
            return position;
        } catch (UncheckedIOException e) {
            throw e.getCause() == null ? new IOException(e) : e.getCause();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the copy was cancelled");
        } finally {
            try {
                Folders.delete(recovery);
                Folders.delete(outgoing);
            } finally {
                sendLock.unlock();
            }
        }
    }

    /** Stages a copy. Another thread reports during its recovery, because a receiver gives up on a silent donor. */
    private EnginePosition copyAndRecover(EngineAccess engine, StagingReporter reporter)
            throws IOException, InterruptedException {
        var timer = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("copy-recovery"));
        try (MemoryBudget.Reservation reserved =
                memory.reserve(config.binaries().scratchDemand())) {
            EnginePosition reached = flavor.dataDirectoryCopier().copy(engine, data, outgoing, reporter);
            var _ = timer.scheduleWithFixedDelay(
                    () -> reporter.accept(new SnapshotProgress("recovering the copy", 99, 0, 0)),
                    1,
                    1,
                    TimeUnit.SECONDS);
            List<String> options = new DataOptions(config.options()).forScratchEngine(config.binaries(), recovery);
            return SnapshotFiles.recover(
                    outgoing,
                    reached,
                    config.temporaryIn(recovery, reserved.cache()).withOptions(options));
        } finally {
            timer.shutdown();
            timer.awaitTermination(1, TimeUnit.DAYS); // The writer is not thread-safe.
        }
    }

    private FilesHeader header(EnginePosition position) throws IOException {
        List<String> folders = new ArrayList<>();
        List<FilesHeader.Entry> files = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(outgoing)) {
            for (Path path : (Iterable<Path>) paths.skip(1)::iterator) {
                String name = outgoing.relativize(path).toString();
                if (Files.isDirectory(path)) {
                    folders.add(name);
                } else {
                    files.add(new FilesHeader.Entry(name, Files.size(path)));
                }
            }
        }
        return new FilesHeader(flavor.name(), version, position.text(), folders, files);
    }

    @Override
    public EnginePosition receive(InputStream in, Consumer<SnapshotProgress> progress) throws IOException {
        receiveLock.lock();
        boolean complete = false;
        try {
            FilesReader reader = new FilesReader(in);
            FilesHeader header = reader.readHeader(percent -> progress.accept(
                    new SnapshotProgress("the donor is copying its files, " + (long) percent + " %", 0, 0, 0)));
            if (!header.family().equals(flavor.name())
                    || !header.engineVersion().equals(version)) {
                throw new EngineException("the files come from " + header.family() + " " + header.engineVersion()
                        + " (expected: " + flavor.name() + " " + version + ")");
            }
            requireFreeSpace(header.bytes());
            Folders.deleteBuilt(incoming);
            Folders.buildOnce(
                    incoming,
                    folder -> reader.readFiles(
                            folder,
                            header,
                            receivedBytes -> progress.accept(new SnapshotProgress(
                                    "files", 100.0 * receivedBytes / Math.max(1, header.bytes()), 0, receivedBytes))));
            complete = true;
            return flavor.parsePosition(header.position());
        } finally {
            try {
                if (!complete) {
                    Folders.deleteBuilt(incoming);
                }
            } finally {
                receiveLock.unlock();
            }
        }
    }

    @Override
    public void install() {
        if (!Files.isDirectory(incoming)) {
            throw new EngineException("no copy was received");
        }
        install.accept(incoming);
        log.info("the received copy is now the engine's data");
    }

    private void requireFreeSpace(long bytes) throws IOException {
        long free = Files.getFileStore(data.getParent()).getUsableSpace();
        if (free < bytes + MARGIN_BYTES) {
            throw new EngineException("a file copy needs " + (bytes + MARGIN_BYTES) / 1_000_000 + " MB next to " + data
                    + ", but only " + free / 1_000_000 + " MB are free");
        }
    }

    /** Sends progress reports to the receiver while the files are being staged. */
    private final class StagingReporter implements Consumer<SnapshotProgress> {
        private final FilesWriter writer;
        private final Consumer<SnapshotProgress> progress;
        private long lastReportNanos = System.nanoTime();

        StagingReporter(FilesWriter writer, Consumer<SnapshotProgress> progress) {
            this.writer = writer;
            this.progress = progress;
        }

        @Override
        public void accept(SnapshotProgress update) {
            progress.accept(update);
            long now = System.nanoTime();
            if (now - lastReportNanos > REPORT_INTERVAL_NANOS) {
                lastReportNanos = now;
                try {
                    requireFreeSpace(0); // The data and the copy grow while clients write.
                    writer.writePreparing(update.percent());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }
}

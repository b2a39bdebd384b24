package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.snapshot.FileCopies;
import io.shareddb.engine.snapshot.FilesHeader;
import io.shareddb.engine.snapshot.FilesReader;
import io.shareddb.engine.snapshot.FilesWriter;
import io.shareddb.engine.snapshot.SnapshotProgress;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.io.FolderCopy;
import io.shareddb.log.io.Folders;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
final class EngineCopies implements FileCopies {
    private static final Logger log = LoggerFactory.getLogger(EngineCopies.class);

    /** The disk space that must remain free. It exceeds the threshold of a node's low disk space warning. */
    private static final long MARGIN_BYTES = 2_200_000_000L;

    private static final long TELL_NANOS = 2_000_000_000L;

    private final Path outgoing;
    private final Path incoming;
    private final Path data;
    private final MySqlFlavor family;
    private final String version;
    private final Supplier<EngineAccess> access;
    private final Consumer<Path> install;
    private final ReentrantLock giving = new ReentrantLock();
    private final ReentrantLock receiving = new ReentrantLock();

    /**
     * Creates an instance without accessing any files.
     *
     * @param directory the engine's directory, which contains {@code data}
     * @param version the engine version, as reported by its executable
     * @param access supplies access to the running engine
     * @param install replaces the engine's data with the given directory
     */
    EngineCopies(
            Path directory,
            Path data,
            MySqlFlavor family,
            String version,
            Supplier<EngineAccess> access,
            Consumer<Path> install) {
        this.outgoing = directory.resolve("outgoing").toAbsolutePath();
        this.incoming = directory.resolve("incoming").toAbsolutePath();
        this.data = data;
        this.family = family;
        this.version = version;
        this.access = access;
        this.install = install;
    }

    /** Deletes unfinished snapshots that an earlier operator left behind. */
    void clean() throws IOException {
        Folders.delete(outgoing);
        Folders.deleteBuilt(incoming);
    }

    @Override
    public SnapshotSource source() {
        return this::give;
    }

    private EnginePosition give(OutputStream out, Consumer<SnapshotProgress> progress) throws IOException {
        if (!giving.tryLock()) {
            throw new EngineException("this engine's files are already being copied");
        }
        try {
            EngineAccess engine = access.get();
            family.fileStage().check(engine);
            requireRoom(FolderCopy.bytes(data));
            Folders.delete(outgoing);
            FilesWriter writer = new FilesWriter(out);
            EnginePosition position = family.fileStage().copy(engine, data, outgoing, new Waiting(writer, progress));
            FilesHeader header = header(position);
            writer.files(
                    outgoing,
                    header,
                    sent -> progress.accept(new SnapshotProgress(
                            "sending files", 100.0 * sent / Math.max(1, header.bytes()), 0, sent)));
            return position;
        } catch (UncheckedIOException e) {
            throw e.getCause() == null ? new IOException(e) : e.getCause();
        } finally {
            Folders.delete(outgoing);
            giving.unlock();
        }
    }

    private FilesHeader header(EnginePosition position) throws IOException {
        List<String> folders = new ArrayList<>();
        List<FilesHeader.Entry> files = new ArrayList<>();
        try (Stream<Path> all = Files.walk(outgoing)) {
            for (Path path : (Iterable<Path>) all.skip(1)::iterator) {
                String name = outgoing.relativize(path).toString();
                if (Files.isDirectory(path)) {
                    folders.add(name);
                } else {
                    files.add(new FilesHeader.Entry(name, Files.size(path)));
                }
            }
        }
        return new FilesHeader(family.name(), version, position.text(), folders, files);
    }

    @Override
    public EnginePosition receive(InputStream in, Consumer<SnapshotProgress> progress) throws IOException {
        receiving.lock();
        boolean whole = false;
        try {
            FilesReader reader = new FilesReader(in);
            FilesHeader header = reader.header(percent -> progress.accept(
                    new SnapshotProgress("the donor is copying its files, " + (long) percent + " %", 0, 0, 0)));
            if (!header.family().equals(family.name())
                    || !header.engineVersion().equals(version)) {
                throw new EngineException("the files come from " + header.family() + " " + header.engineVersion()
                        + " (expected: " + family.name() + " " + version + ")");
            }
            requireRoom(header.bytes());
            Folders.deleteBuilt(incoming);
            Folders.buildOnce(
                    incoming,
                    folder -> reader.files(
                            folder,
                            header,
                            done -> progress.accept(new SnapshotProgress(
                                    "files", 100.0 * done / Math.max(1, header.bytes()), 0, done))));
            whole = true;
            return family.position(header.position());
        } finally {
            if (!whole) {
                Folders.deleteBuilt(incoming);
            }
            receiving.unlock();
        }
    }

    @Override
    public void install() {
        if (!Files.isDirectory(incoming)) {
            throw new EngineException("no copy was received");
        }
        install.accept(incoming);
        log.info("the received copy is already the engine's data");
    }

    private void requireRoom(long bytes) throws IOException {
        long free = Files.getFileStore(data.getParent()).getUsableSpace();
        if (free < bytes + MARGIN_BYTES) {
            throw new EngineException("a file copy needs " + (bytes + MARGIN_BYTES) / 1_000_000 + " MB next to " + data
                    + ", but only " + free / 1_000_000 + " MB are free");
        }
    }

    /** Sends progress reports to the receiver while the files are being staged. */
    private static final class Waiting implements Consumer<SnapshotProgress> {
        private final FilesWriter writer;
        private final Consumer<SnapshotProgress> progress;
        private long toldAt = System.nanoTime();

        Waiting(FilesWriter writer, Consumer<SnapshotProgress> progress) {
            this.writer = writer;
            this.progress = progress;
        }

        @Override
        public void accept(SnapshotProgress at) {
            progress.accept(at);
            long now = System.nanoTime();
            if (now - toldAt > TELL_NANOS) {
                toldAt = now;
                try {
                    writer.waiting(at.percent());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }
}

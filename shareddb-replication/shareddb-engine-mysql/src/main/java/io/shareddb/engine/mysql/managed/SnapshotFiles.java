package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.backup.DumpException;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.snapshot.FilesHeader;
import io.shareddb.engine.snapshot.FilesReader;
import io.shareddb.engine.snapshot.FilesWriter;
import io.shareddb.engine.snapshot.ProgressInput;
import io.shareddb.engine.snapshot.SnapshotFormatException;
import io.shareddb.engine.snapshot.SnapshotReader;
import io.shareddb.log.position.EnginePosition;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Turns snapshots into data directories, outside any cluster. Stateless; methods block. */
public final class SnapshotFiles {
    private SnapshotFiles() {}

    /** Returns whether a stream starts like a snapshot of either form, without consuming it. */
    public static boolean isSnapshot(BufferedInputStream in) throws IOException {
        return FilesReader.isFileSnapshot(in) || SnapshotReader.isRowSnapshot(in);
    }

    /**
     * Creates the data directory of {@code config} from a snapshot, and reads {@code in} to its end. No engine runs
     * afterwards.
     *
     * @throws DumpException if the snapshot is damaged
     */
    public static void extract(ManagedEngineConfig config, BufferedInputStream in, TaskContext taskContext)
            throws IOException, InterruptedException {
        FilesWriter.Progress progress = bytes -> taskContext.report("Extracting the backup");
        try {
            if (FilesReader.isFileSnapshot(in)) {
                extractFiles(config, in, progress);
            } else {
                loadRows(config, new ProgressInput(in, progress));
            }
        } catch (SnapshotFormatException e) {
            throw new DumpException(String.valueOf(e.getMessage()), e);
        }
        in.transferTo(OutputStream.nullOutputStream());
    }

    private static void extractFiles(ManagedEngineConfig config, InputStream in, FilesWriter.Progress progress)
            throws IOException {
        FilesReader reader = new FilesReader(in);
        FilesHeader header = reader.readHeader(percent -> {});
        EngineKind own = config.binaries().kind();
        if (!header.family()
                        .equals(EngineProgram.of(config.binaries().product())
                                .flavor()
                                .name())
                || !EngineVersion.parse(header.engineVersion()).isSameSeries(own.version())) {
            throw new EngineException("the backup comes from " + header.family() + " " + header.engineVersion()
                    + " (expected: " + own.series() + ")");
        }
        ManagedData data = new ManagedData(config.data(), config.cache(), config.binaries());
        ManagedData.createDirectory(data.path());
        reader.readFiles(data.path(), header, progress);
        data.markAccountsCreated();
    }

    private static void loadRows(ManagedEngineConfig config, InputStream in) throws IOException, InterruptedException {
        try (ManagedEngine engine = new ManagedEngine(config)) {
            engine.start();
            engine.administer().prepare();
            var _ = engine.administer().snapshotLoader().load(in, progress -> {});
            engine.stopCleanly();
        }
    }

    /**
     * Lets an engine recover a copy of the data directory, and returns the position of that copy.
     *
     * @param reached the position that the copier has returned
     * @param config the configuration of a temporary engine, in a directory without data
     */
    static EnginePosition recover(Path copy, EnginePosition reached, ManagedEngineConfig config)
            throws IOException, InterruptedException {
        ManagedData data = new ManagedData(config.data(), config.cache(), config.binaries());
        ManagedData.createDirectory(config.directory());
        data.replaceWith(copy);
        try (ManagedEngine engine = new ManagedEngine(config)) {
            engine.start();
            if (engine.flavor().dataDirectoryCopier().needsRecovery()) {
                engine.administer().assumePosition(reached);
            }
            EnginePosition position = engine.administer().state().applied();
            engine.stopCleanly();
            data.deleteIdentity();
            Files.move(data.path(), copy);
            return position;
        }
    }
}

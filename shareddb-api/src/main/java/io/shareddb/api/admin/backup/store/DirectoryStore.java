package io.shareddb.api.admin.backup.store;

import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.Folders;
import io.shareddb.log.io.Sha256;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores backups in a local directory that only the node's user can read. Several nodes may share the directory.
 * Thread-safe.
 */
public record DirectoryStore(String name, Path directory) implements BackupStore {
    private static final Logger log = LoggerFactory.getLogger(DirectoryStore.class);
    private static final int CHUNK_BYTES = 256 << 10;

    /** Deletes the files that this node was writing when it was killed. */
    public void deleteUnfinished() throws IOException {
        Folders.delete(unfinishedDirectory());
    }

    private Path unfinishedDirectory() {
        return directory.resolve(".unfinished-" + name);
    }

    /** Creates an empty temporary file. The caller must pass it to {@link #add} or delete it. */
    public Path newFile() throws IOException {
        return Files.createTempFile(DurableFiles.createDirectories(unfinishedDirectory()), "", "");
    }

    /** Durably moves {@code temporaryFile} into place as the file of {@code backup}, and writes the manifest. */
    public void add(Backup backup, Path temporaryFile) throws IOException {
        DurableFiles.move(temporaryFile, file(backup));
        try {
            update(backup);
        } catch (IOException e) {
            delete(backup);
            throw e;
        }
    }

    /** Replaces the manifest. */
    public void update(Backup backup) throws IOException {
        DurableFiles.move(
                Files.write(newFile(), backup.toJson()), directory.resolve(backup.id() + Backup.MANIFEST_SUFFIX));
    }

    /** Returns the free space of the directory's disk, in bytes, even if the directory does not exist yet. */
    public long freeBytes() {
        return Stream.iterate(directory, Objects::nonNull, Path::getParent)
                .filter(Files::exists)
                .findFirst()
                .map(path -> path.toFile().getUsableSpace())
                .orElse(0L);
    }

    public Path file(Backup backup) {
        return directory.resolve(backup.file());
    }

    /** Returns whether a backup's file has the hash in its manifest. */
    public boolean isIntact(Backup backup) throws IOException {
        return Sha256.hex(Files.newInputStream(file(backup))).equals(backup.sha256());
    }

    /** Returns the file that exists while the upload of a backup is unfinished; see {@link ObjectStore#upload}. */
    public Path uploadJournal(Backup backup) {
        return directory.resolve("." + backup.id() + ".upload");
    }

    /** Returns the manifests of all backups, without their table checksums. */
    public List<Backup> list() throws IOException {
        List<Backup> all = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> manifests =
                    Files.newDirectoryStream(directory, "b-*" + Backup.MANIFEST_SUFFIX)) {
                manifests.forEach(path -> tryReadManifest(path).ifPresent(all::add));
            }
        }
        return all;
    }

    private Optional<Backup> tryReadManifest(Path manifest) {
        try {
            return Optional.of(Backup.parse(Files.readAllBytes(manifest)).summary())
                    .filter(backup -> Files.exists(file(backup)));
        } catch (IOException e) {
            log.warn("skipping the unreadable backup manifest {}: {}", manifest, FailureText.of(e));
            return Optional.empty();
        }
    }

    @Override
    public Backup manifest(String id) throws IOException {
        if (!Backup.isId(id)) {
            throw new NoSuchFileException(id);
        }
        return Backup.parse(Files.readAllBytes(directory.resolve(id + Backup.MANIFEST_SUFFIX)));
    }

    @Override
    public byte[] read(Backup backup, long offset) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(file(backup).toFile(), "r")) {
            byte[] chunk = new byte[(int) Math.max(0, Math.min(CHUNK_BYTES, file.length() - offset))];
            file.seek(offset);
            file.readFully(chunk);
            return chunk;
        }
    }

    @Override
    public void delete(Backup backup) throws IOException {
        Files.deleteIfExists(directory.resolve(backup.id() + Backup.MANIFEST_SUFFIX));
        Files.deleteIfExists(file(backup));
        Files.deleteIfExists(uploadJournal(backup));
    }
}

package io.shareddb.log.history;

import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A sparse, ordered index of checkpoints from which the transaction history can be read. The index is kept in memory
 * and in files. Thread-safe.
 *
 * <p>Each record is self-contained and can be rebuilt from the log, so any part of the files may be lost: a reader then
 * starts at an earlier checkpoint. The files are synced only on request, and a write failure is only logged as a
 * warning.
 */
final class CheckpointIndex implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CheckpointIndex.class);
    private static final String SUFFIX = ".index";
    private static final int RECORDS_PER_FILE = 4096;

    private final Path directory;
    private final List<Checkpoint> checkpoints = new ArrayList<>();
    private final Map<GenerationKey, EpochHeader> headers = new HashMap<>();
    private final FileSyncer syncer;
    private @Nullable CheckpointFile currentFile;
    private @Nullable Path currentPath;
    private @Nullable GenerationKey currentGeneration;
    private int currentRecordCount;
    private boolean writable = true;

    private record GenerationKey(long epoch, long generation) {
        static GenerationKey of(EpochHeader header) {
            return new GenerationKey(header.epoch(), header.generation());
        }

        static GenerationKey of(Checkpoint checkpoint) {
            return new GenerationKey(checkpoint.epoch(), checkpoint.generation());
        }
    }

    /** Syncs a file to disk. */
    interface FileSyncer {
        void sync(Path file) throws IOException;
    }

    private CheckpointIndex(Path directory, FileSyncer syncer) {
        this.directory = directory;
        this.syncer = syncer;
    }

    /** Loads the index files in {@code directory}, and truncates any incomplete or corrupt tail. */
    static CheckpointIndex open(Path directory) {
        return open(directory, CheckpointFile::sync);
    }

    static CheckpointIndex open(Path directory, FileSyncer syncer) {
        CheckpointIndex index = new CheckpointIndex(directory, syncer);
        try {
            Files.createDirectories(directory);
            for (Path file : index.listFiles()) {
                index.loadOrDelete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the index in " + directory, e);
        }
        return index;
    }

    private List<Path> listFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().endsWith(SUFFIX))
                    .sorted()
                    .toList();
        }
    }

    private void loadOrDelete(Path file) throws IOException {
        try {
            load(file);
        } catch (IOException e) {
            log.warn("deleting the unreadable index file {}: {}", file, FailureText.of(e));
            Files.delete(file);
        }
    }

    private synchronized void load(Path file) throws IOException {
        long validBytes =
                CheckpointFile.read(file, header -> headers.put(GenerationKey.of(header), header), this::addInMemory);
        if (validBytes < Files.size(file)) {
            log.warn("index file {} is damaged after {} bytes: ignoring the rest", file, validBytes);
            CheckpointFile.openForAppend(file, validBytes).close();
        }
    }

    private synchronized boolean addInMemory(Checkpoint checkpoint) {
        boolean hasHeader = checkpoint.epoch() == 0 || headers.containsKey(GenerationKey.of(checkpoint));
        if (!hasHeader || checkpoint.nextIndex() <= lastIndex()) {
            return false;
        }
        checkpoints.add(checkpoint);
        return true;
    }

    private synchronized long lastIndex() {
        return checkpoints.isEmpty()
                ? Checkpoint.START.nextIndex()
                : checkpoints.get(checkpoints.size() - 1).nextIndex();
    }

    /**
     * Adds a checkpoint, unless the index already has one at the same or a later log index.
     *
     * @param header the header of the checkpoint's epoch; null only if the epoch is 0
     */
    synchronized void add(Checkpoint checkpoint, @Nullable EpochHeader header) {
        if (header != null) {
            headers.put(GenerationKey.of(header), header);
        }
        if (addInMemory(checkpoint) && writable) {
            try {
                write(checkpoint, header);
            } catch (IOException e) {
                writable = false;
                log.warn("cannot write the index in {}: reading old transactions will be slower", directory, e);
            }
        }
    }

    private synchronized void write(Checkpoint checkpoint, @Nullable EpochHeader header) throws IOException {
        CheckpointFile file = currentFile;
        if (file == null || currentRecordCount >= RECORDS_PER_FILE) {
            if (file != null) {
                file.close();
            }
            String name = String.format(Locale.ROOT, "%020d", checkpoint.nextIndex()) + SUFFIX;
            currentPath = directory.resolve(name);
            file = CheckpointFile.openForAppend(currentPath, 0);
            currentFile = file;
            currentGeneration = null;
            currentRecordCount = 0;
        }
        if (header != null && !GenerationKey.of(header).equals(currentGeneration)) {
            file.write(header);
            currentGeneration = GenerationKey.of(header);
        }
        file.write(checkpoint);
        currentRecordCount++;
    }

    /**
     * Returns the last checkpoint that matches {@code before}, or empty if none matches or the log no longer has the
     * checkpoint's next entry.
     *
     * @param before a predicate that is true up to some checkpoint and false for all later ones
     * @param firstIndex the first entry that the log still has
     */
    synchronized Optional<Checkpoint> findLast(Predicate<Checkpoint> before, long firstIndex) {
        int low = 0;
        int high = checkpoints.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (before.test(checkpoints.get(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        Checkpoint found = low == 0 ? Checkpoint.START : checkpoints.get(low - 1);
        return found.nextIndex() >= firstIndex && before.test(found) ? Optional.of(found) : Optional.empty();
    }

    /** Returns the first checkpoint from which a log that starts at {@code firstIndex} can be read. */
    synchronized Optional<Checkpoint> findFirst(long firstIndex) {
        if (firstIndex <= Checkpoint.START.nextIndex()) {
            return Optional.of(Checkpoint.START);
        }
        return checkpoints.stream()
                .filter(checkpoint -> checkpoint.nextIndex() >= firstIndex)
                .findFirst();
    }

    synchronized List<Checkpoint> all() {
        return List.copyOf(checkpoints);
    }

    /** Caches an epoch header that was read from the log. */
    synchronized void cacheHeader(EpochHeader header) {
        headers.putIfAbsent(GenerationKey.of(header), header);
    }

    /** Returns the header of the checkpoint's epoch, or null if the epoch is 0. */
    synchronized @Nullable EpochHeader header(Checkpoint checkpoint) {
        return headers.get(GenerationKey.of(checkpoint));
    }

    /** Returns the header of the latest generation of {@code epoch}. */
    synchronized Optional<EpochHeader> header(long epoch) {
        return headers.values().stream()
                .filter(header -> header.epoch() == epoch)
                .reduce((one, other) -> one.generation() > other.generation() ? one : other);
    }

    /** Removes the checkpoints before {@code firstIndex}, and deletes the files that contain only such checkpoints. */
    synchronized void removeBefore(long firstIndex) {
        checkpoints.removeIf(checkpoint -> checkpoint.nextIndex() < firstIndex);
        try {
            List<Path> files = listFiles();
            for (int i = 0; i + 1 < files.size(); i++) {
                String next = files.get(i + 1).getFileName().toString();
                if (Long.parseLong(next, 0, next.length() - SUFFIX.length(), 10) <= firstIndex) {
                    Files.delete(files.get(i));
                }
            }
        } catch (IOException | NumberFormatException e) {
            log.warn("cannot delete old index files in {}", directory, e);
        }
    }

    /**
     * Syncs the current file to disk. The lock is not held during the sync, so the log thread can add checkpoints
     * without waiting for the disk.
     */
    void force() {
        Path file;
        synchronized (this) {
            file = currentPath;
        }
        try {
            if (file != null) {
                syncer.sync(file);
            }
        } catch (IOException e) {
            log.warn("cannot sync the index in {}", directory, e);
        }
    }

    @Override
    public synchronized void close() {
        try {
            if (currentFile != null) {
                currentFile.close();
                currentFile = null;
                currentPath = null;
            }
            writable = false;
        } catch (IOException e) {
            log.warn("cannot close the index in {}", directory, e);
        }
    }
}

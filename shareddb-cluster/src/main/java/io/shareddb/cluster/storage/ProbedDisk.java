package io.shareddb.cluster.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The file system of a directory, to which a line is written and synced once a second: a device that fails, or a file
 * system that became read-only, is known before anybody needs it. Writes on a thread of its own, which may wait for the
 * device for ever.
 */
public final class ProbedDisk implements NodeDisk, AutoCloseable {
    private static final Duration EVERY = Duration.ofSeconds(1);

    /** Longer than a device needs that has a few gigabytes to write for others first. */
    private static final Duration ANSWERS = Duration.ofSeconds(20);

    /** Only a new file needs an inode and a block. It also costs a commit of the journal, so it is rare. */
    private static final int NEW_FILE_EVERY = 10;

    private final Path directory;
    private final Path file;
    private final Runnable check;
    private final ScheduledExecutorService prober;
    private volatile @Nullable FileStore store; // to find it takes far longer than to ask it
    private volatile long sinceNanos; // of the write under way
    private volatile boolean writing;
    private long probes; // the probing thread only
    private volatile boolean full; // also by a quota or by a lack of inodes, which the free space does not show
    private volatile @Nullable String failure;

    /**
     * Begins to write.
     *
     * @param directory exists
     * @param file in {@code directory}, for this alone
     * @param thread name
     * @param check runs on that thread before each write, and may wait for the disk
     */
    public ProbedDisk(Path directory, Path file, String thread, Runnable check) {
        this.check = check;
        this.directory = directory;
        this.file = file;
        this.prober = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread made = new Thread(task, thread);
            made.setDaemon(true);
            return made;
        });
        var unused = prober.scheduleWithFixedDelay(this::probe, 0, EVERY.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void probe() {
        sinceNanos = System.nanoTime();
        writing = true;
        check.run();
        try {
            write(file);
            if (full || probes++ % NEW_FILE_EVERY == 0) {
                Path fresh = file.resolveSibling(file.getFileName() + ".new");
                write(fresh);
                Files.delete(fresh);
            }
            failure = null;
            full = false;
        } catch (IOException e) {
            full = isFull(e);
            failure = full ? null : String.valueOf(e.getMessage());
        } finally {
            writing = false;
        }
    }

    private static void write(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(
                    ByteBuffer.wrap((Instant.now() + System.lineSeparator()).getBytes(StandardCharsets.US_ASCII)));
            channel.force(false);
        }
    }

    private static boolean isFull(IOException e) {
        String message = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
        return message.contains("no space left") || message.contains("quota exceeded");
    }

    @Override
    public State look() throws IOException {
        FileStore known = store;
        if (known == null) {
            known = Files.getFileStore(directory);
            store = known;
        }
        return new State(full ? 0 : known.getUsableSpace(), known.getTotalSpace(), failure());
    }

    private Optional<String> failure() {
        long since = sinceNanos;
        if (writing && System.nanoTime() - since > ANSWERS.toNanos()) {
            return Optional.of("no answer for " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - since) + " s");
        }
        return Optional.ofNullable(failure);
    }

    /** Writes no more; waits for nothing. */
    @Override
    public void close() {
        prober.shutdownNow();
    }
}

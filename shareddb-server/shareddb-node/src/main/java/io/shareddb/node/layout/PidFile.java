package io.shareddb.node.layout;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A locked file that holds the ID of the only process that may use a directory. The operating system releases the lock
 * even if the process crashes, so a stale file never blocks a start. Immutable and thread-safe.
 */
public final class PidFile implements AutoCloseable {
    /**
     * The locks that this process holds, by file key. Guarded by the class lock. These files must not be opened again,
     * because closing any descriptor of a file releases the process's POSIX lock on it.
     */
    private static final Map<Object, PidFile> heldLocks = new HashMap<>();

    private final FileChannel channel;

    private PidFile(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Locks {@code file}, and thereby its directory, and writes this process's ID to it.
     *
     * @throws DirectoryInUseException if a running process holds the lock
     * @throws IOException if the file cannot be written
     */
    public static synchronized PidFile acquire(Path file) throws IOException {
        if (isHeldByThisProcess(file)) {
            throw new DirectoryInUseException(file, read(file));
        }
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            if (tryLock(channel) == null) {
                throw new DirectoryInUseException(file, read(file));
            }
            channel.truncate(0);
            String text = ProcessHandle.current().pid() + "\n";
            channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)), 0);
            PidFile pidFile = new PidFile(channel);
            heldLocks.put(fileKey(file), pidFile);
            return pidFile;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static boolean isHeldByThisProcess(Path file) {
        try {
            return heldLocks.containsKey(fileKey(file));
        } catch (IOException e) {
            return false; // The file does not exist, or the caller's attempt to open it will fail too.
        }
    }

    /** Identifies {@code file} without opening it. All paths to one file have the same key. */
    private static Object fileKey(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key == null ? file.toRealPath() : key;
    }

    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException e) {
            return null; // A node in another class loader of this JVM holds the lock.
        }
    }

    /**
     * Returns the process ID in {@code file}, whether or not that process is running. Returns empty if no ID can be
     * read.
     */
    public static synchronized OptionalLong read(Path file) {
        if (isHeldByThisProcess(file)) {
            return OptionalLong.of(ProcessHandle.current().pid());
        }
        try {
            return OptionalLong.of(Long.parseLong(Files.readString(file).strip()));
        } catch (IOException | NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** Returns whether a running process holds the lock on {@code file}. */
    public static synchronized boolean isLocked(Path file) {
        if (isHeldByThisProcess(file)) {
            return true;
        }
        if (!Files.exists(file)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
                FileLock lock = tryLock(channel)) {
            return lock == null;
        } catch (IOException e) {
            return false; // A later attempt to acquire the lock fails with the same error and reports it.
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (PidFile.class) {
            heldLocks.values().remove(this);
            try (channel) {
                channel.truncate(0); // Keep the file, because another process may have opened it in order to lock it.
            }
        }
    }

    /** Thrown when a running process already uses the directory. */
    public static final class DirectoryInUseException extends IOException {
        private static final long serialVersionUID = 1;

        DirectoryInUseException(Path file, OptionalLong pid) {
            super(file.toAbsolutePath().getParent() + " is in use by process "
                    + (pid.isPresent() ? String.valueOf(pid.getAsLong()) : "(unknown)")
                    + " (expected: a directory that no running node uses; lock: " + file + ")");
        }
    }
}

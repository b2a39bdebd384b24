package io.shareddb.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of at most {@value #MAX_OPEN} files that are open for reading. Thread-safe.
 *
 * <p>Readers do not share the writer's file, because interrupting a reader closes its channel.
 */
final class ReadHandles implements AutoCloseable {
    private static final int MAX_OPEN = 32;

    private final Disk disk;

    /**
     * The open files by name, least recently used first. The map's lock protects that order. Reads run outside the
     * lock.
     */
    private final Map<String, LogFile> openFiles = new LinkedHashMap<>(16, 0.75f, true);

    ReadHandles(Disk disk) {
        this.disk = disk;
    }

    int read(String name, ByteBuffer target, long offset) throws IOException {
        int start = target.position();
        for (int attempt = 0; ; attempt++) {
            LogFile file = getOrOpen(name);
            try {
                return file.read(target, offset);
            } catch (ClosedChannelException e) {
                // Retry if the file was just evicted, or closed because another reader was interrupted. An interrupt of
                // this thread is reported to the caller.
                evict(name, file);
                target.position(start);
                if (attempt == 3 || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    private LogFile getOrOpen(String name) throws IOException {
        synchronized (openFiles) {
            LogFile file = openFiles.get(name);
            if (file == null) {
                file = disk.open(name);
                openFiles.put(name, file);
                if (openFiles.size() > MAX_OPEN) {
                    Iterator<LogFile> eldest = openFiles.values().iterator();
                    LogFile evicted = eldest.next();
                    eldest.remove();
                    evicted.close();
                }
            }
            return file;
        }
    }

    /** Closes the named file, if it is open. */
    void evict(String name) throws IOException {
        evict(name, null);
    }

    @SuppressWarnings("ReferenceEquality") // The question is whether it is still the same object.
    private void evict(String name, @Nullable LogFile expected) throws IOException {
        synchronized (openFiles) {
            LogFile file = openFiles.get(name);
            if (file != null && (expected == null || expected == file)) {
                openFiles.remove(name);
                file.close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (openFiles) {
            for (LogFile file : openFiles.values()) {
                file.close();
            }
            openFiles.clear();
        }
    }
}

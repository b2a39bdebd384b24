package io.shareddb.log.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a file was deleted or replaced since it was first seen. A process keeps writing to its open files after
 * that, but nothing of it survives a restart. Thread-safe.
 */
public final class FileIdentity {
    private final Path file;
    private final AtomicReference<@Nullable Object> firstKey = new AtomicReference<>();

    /** @param file a file that its owner never replaces while this object is in use */
    public FileIdentity(Path file) {
        this.file = file;
    }

    /** Tells whether the file is certainly gone or another one. A failing disk does not count. */
    public boolean isLost() {
        try {
            Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
            return !firstKey.compareAndSet(null, key) && !Objects.equals(firstKey.get(), key);
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}

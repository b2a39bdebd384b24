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
 * Detects that a file has been deleted or replaced since the first check. A process can keep writing to such a file
 * while it is open, but the data does not survive a restart. Thread-safe.
 */
public final class FileIdentity {
    private final Path file;
    private final AtomicReference<@Nullable Object> firstKey = new AtomicReference<>();

    /** Creates a detector for {@code file}, which its owner must not replace while this object is in use. */
    public FileIdentity(Path file) {
        this.file = file;
    }

    /** Returns whether the file has definitely been deleted or replaced. Returns false after any other I/O error. */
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

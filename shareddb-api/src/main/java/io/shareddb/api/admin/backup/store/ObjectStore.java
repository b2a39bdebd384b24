package io.shareddb.api.admin.backup.store;

import io.shareddb.engine.snapshot.FilesWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A bucket or a directory outside the cluster, which all nodes share. A key is a relative path with slashes. A write is
 * atomic and durable. Thread-safe; methods block, and throw {@link NoSuchFileException} for a missing object,
 * and {@link java.nio.file.AccessDeniedException} for a failure that a retry cannot cure.
 */
public interface ObjectStore {
    /**
     * An object or a folder in a listing.
     *
     * @param name the name within the listed folder; a folder's name ends with a slash
     * @param version a text that changes whenever the object does
     */
    record Entry(String name, long bytes, String version) {}

    /** Receives the entries of a listing. */
    @FunctionalInterface
    interface Visitor {
        void visit(Entry entry) throws IOException;
    }

    /** Returns {@code s3://bucket/prefix/} or the directory's path. */
    String name();

    /**
     * Lists the entries of a folder whose names start with {@code prefix}. Objects come in the order of their names.
     *
     * @param folder empty, or a key with a trailing slash
     */
    void list(String folder, String prefix, Visitor visitor) throws IOException;

    /** Opens an object at {@code offset}, which is 0 or less than its size. The caller closes the stream. */
    InputStream open(String key, long offset) throws IOException;

    /** Returns up to {@code maxBytes} of an object, from {@code offset} on. */
    byte[] read(String key, long offset, int maxBytes) throws IOException;

    /** Creates or replaces an object. */
    void put(String key, byte[] content) throws IOException;

    /** Creates an object unless it exists. Not every store can decide a race, so the caller must read it back. */
    void putIfAbsent(String key, byte[] content) throws IOException;

    /**
     * Stores a file of any size, and continues where an earlier call with the same arguments was interrupted.
     *
     * @param journal an existing local file, empty at first, in which the store records the finished parts
     */
    void upload(String key, Path file, Path journal, FilesWriter.Progress progress) throws IOException;

    /** Deletes an object if it exists. */
    void delete(String key) throws IOException;
}

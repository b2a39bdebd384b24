package io.shareddb.api.admin.backup.store;

import io.shareddb.engine.snapshot.FilesWriter;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.Folders;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A directory that all nodes share, such as a network file system. Thread-safe.
 *
 * @param root the directory; it is never created, because a missing one usually means a missing mount
 * @param reserveBytes the free space below which writes fail, because the disk may also hold a node's data
 */
public record DirectoryObjects(Path root, long reserveBytes) implements ObjectStore {
    private static final int CHUNK_BYTES = 4 << 20;

    @Override
    public String name() {
        return root + "/";
    }

    private Path resolve(String key) throws IOException {
        if (!Files.isDirectory(root)) {
            throw new AccessDeniedException(null, null, root + " is not a directory");
        }
        return root.resolve(key);
    }

    @Override
    public void list(String folder, String prefix, Visitor visitor) throws IOException {
        Path directory = resolve(folder);
        List<String> names;
        try (Stream<Path> files = Files.exists(directory) ? Files.list(directory) : Stream.empty()) {
            names = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(prefix))
                    .sorted()
                    .toList();
        }
        for (String name : names) {
            File file = directory.resolve(name).toFile();
            visitor.visit(new Entry(
                    file.isDirectory() ? name + "/" : name, file.length(), file.length() + "@" + file.lastModified()));
        }
    }

    @Override
    public InputStream open(String key, long offset) throws IOException {
        return Channels.newInputStream(Files.newByteChannel(resolve(key)).position(offset));
    }

    @Override
    public byte[] read(String key, long offset, int maxBytes) throws IOException {
        try (InputStream in = open(key, offset)) {
            return in.readNBytes(maxBytes);
        }
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        Path target = resolve(key);
        requireSpace(content.length);
        // The name is unique, because a deposed leader may write the same object.
        Path temporary = Files.createTempFile(createBelowRoot(target.resolveSibling("")), ".", "");
        try {
            DurableFiles.move(Files.write(temporary, content, LinkOption.NOFOLLOW_LINKS), target);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** Creates a folder and its parents, but fails if the root has just disappeared. */
    private Path createBelowRoot(Path folder) throws IOException {
        if (folder.getNameCount() > root.getNameCount() && !Files.isDirectory(folder)) {
            Path parent = createBelowRoot(folder.resolveSibling(""));
            try {
                Files.createDirectory(folder, Folders.OWNER_ONLY);
            } catch (FileAlreadyExistsException e) { // Another node was faster.
                return folder;
            }
            Folders.force(parent);
        }
        return folder;
    }

    @Override
    public void putIfAbsent(String key, byte[] content) throws IOException {
        if (Files.notExists(resolve(key))) {
            put(key, content);
        }
    }

    /** The journal holds the number of bytes that are synced to a hidden partial file. */
    @Override
    public void upload(String key, Path file, Path journal, FilesWriter.Progress progress) throws IOException {
        Path partial = resolve("." + key + ".part");
        String recorded = Files.readString(journal);
        long offset = Math.min(
                recorded.matches("\\d{1,18}") ? Long.parseLong(recorded) : 0,
                partial.toFile().length());
        try (FileChannel in = FileChannel.open(file);
                FileChannel out = FileChannel.open(
                        partial,
                        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            out.truncate(offset).position(offset);
            while (offset < in.size()) {
                progress.onProgress(offset);
                requireSpace(in.size() - offset);
                offset += in.transferTo(offset, CHUNK_BYTES, out);
                out.force(false);
                Files.writeString(journal, String.valueOf(offset));
            }
        }
        DurableFiles.move(partial, resolve(key));
    }

    private void requireSpace(long bytes) throws IOException {
        long free = root.toFile().getUsableSpace();
        if (free < bytes + reserveBytes) {
            throw new IOException("the disk of " + root + " has " + free / 1_000_000 + " MB free (expected: at least "
                    + (bytes + reserveBytes) / 1_000_000 + " MB)");
        }
    }

    @Override
    public void delete(String key) throws IOException {
        Files.deleteIfExists(resolve(key));
    }
}

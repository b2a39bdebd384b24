package io.shareddb.engine.snapshot;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The header of a file snapshot.
 *
 * @param family the name of the engine's {@link io.shareddb.engine.EngineFamily}
 * @param engineVersion the version of the source engine
 * @param position a lower bound of the snapshot's position, in the text format of the flavor
 * @param folders the relative paths of all directories, parents first, with {@code /} as the separator
 * @param files all files in the snapshot
 */
public record FilesHeader(
        String family, String engineVersion, String position, List<String> folders, List<Entry> files) {
    public FilesHeader {
        folders = List.copyOf(folders);
        files = List.copyOf(files);
    }

    /**
     * One file in the snapshot.
     *
     * @param name the relative path, with {@code /} as the separator
     * @param bytes the length of the file
     */
    public record Entry(String name, long bytes) {
        public Entry {
            if (bytes < 0) {
                throw new IllegalArgumentException("bytes: " + bytes + " (expected: 0 or more)");
            }
        }
    }

    /** Returns the total length of all files. */
    public long bytes() {
        return files.stream().mapToLong(Entry::bytes).sum();
    }

    /**
     * Writes the header. Strings are {@code u16 length | modified UTF-8}, lists are {@code u32 count | items}, and
     * integers are big endian.
     */
    void write(DataOutputStream out) throws IOException {
        out.writeUTF(family);
        out.writeUTF(engineVersion);
        byte[] positionBytes = position.getBytes(StandardCharsets.UTF_8); // A position may be too long for writeUTF.
        out.writeInt(positionBytes.length);
        out.write(positionBytes);
        out.writeInt(folders.size());
        for (String folder : folders) {
            out.writeUTF(folder);
        }
        out.writeInt(files.size());
        for (Entry file : files) {
            out.writeUTF(file.name());
            out.writeLong(file.bytes());
        }
    }

    static FilesHeader read(DataInputStream in) throws IOException {
        String family = in.readUTF();
        String engineVersion = in.readUTF();
        byte[] positionBytes = in.readNBytes(readCount(in));
        List<String> folders = new ArrayList<>();
        for (int remaining = readCount(in); remaining > 0; remaining--) {
            folders.add(in.readUTF());
        }
        List<Entry> files = new ArrayList<>();
        for (int remainingFiles = readCount(in); remainingFiles > 0; remainingFiles--) {
            String name = in.readUTF();
            long bytes = in.readLong();
            if (bytes < 0) {
                throw new SnapshotFormatException("file of " + bytes + " bytes (expected: 0 or more)");
            }
            files.add(new Entry(name, bytes));
        }
        return new FilesHeader(
                family, engineVersion, new String(positionBytes, StandardCharsets.UTF_8), folders, files);
    }

    private static int readCount(DataInputStream in) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > in.available()) {
            throw new SnapshotFormatException("list size: " + count + " (expected: 0 to " + in.available() + ")");
        }
        return count;
    }
}

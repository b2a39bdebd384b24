package io.shareddb.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * An in-memory directory that loses some or all unsynced data in a simulated crash. Not thread-safe.
 *
 * <p>{@link #kill} simulates the death of the process: all written data stays readable, but unsynced data stays
 * unsynced. {@link #crash} simulates a machine crash.
 */
public final class MemoryDisk implements Disk {
    /** Selects how much unsynced data survives a crash. */
    public enum Tearing {
        /** No unsynced data survives. */
        LOSE_ALL,
        /** A prefix of the writes to each file survives. */
        PREFIX,
        /** A random subset of the 512-byte sectors survives, regardless of their order. */
        SECTORS,
        /** All unsynced data survives. */
        KEEP_ALL
    }

    /** The exception that {@link #failAfter} injects. */
    public static final class Fault extends IOException {
        private static final long serialVersionUID = 1;

        Fault() {
            super("injected fault");
        }
    }

    private static final int SECTOR_BYTES = 512;

    private final String name;
    private TreeMap<String, Content> names = new TreeMap<>();
    private TreeMap<String, Content> durableNames = new TreeMap<>();

    /** The state of the directory after each change since the last directory sync. */
    private final List<TreeMap<String, Content>> unsyncedNames = new ArrayList<>();

    private final Map<String, IOException> openFailures = new HashMap<>();

    private long operations;
    private long failAtOperation = Long.MAX_VALUE;
    private int failBytes;
    private int failedWriteBytes;
    private long maxNewFileBytes = Long.MAX_VALUE;

    public MemoryDisk(String name) {
        this.name = name;
    }

    /** A write or a truncation. A truncation has no bytes. */
    private static final class Change {
        final long offset;
        final byte[] bytes;
        final boolean truncation;

        Change(long offset, byte[] bytes, boolean truncation) {
            this.offset = offset;
            this.bytes = bytes;
            this.truncation = truncation;
        }

        long offset() {
            return offset;
        }

        byte[] bytes() {
            return bytes;
        }

        boolean truncation() {
            return truncation;
        }
    }

    /** The content of one file. */
    private static final class Content {
        byte[] bytes = new byte[0];
        int size;
        byte[] durable = new byte[0];
        final List<Change> unsynced = new ArrayList<>();

        void apply(Change change) {
            if (change.truncation()) {
                size = (int) change.offset();
                Arrays.fill(bytes, size, bytes.length, (byte) 0);
                return;
            }
            int end = (int) change.offset() + change.bytes().length;
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(end, bytes.length * 2));
            }
            System.arraycopy(change.bytes(), 0, bytes, (int) change.offset(), change.bytes().length);
            size = Math.max(size, end);
        }

        void sync() {
            durable = Arrays.copyOf(bytes, size);
            unsynced.clear();
        }

        void crash(Random random, Tearing tearing) {
            List<Change> changes = new ArrayList<>(unsynced);
            if (tearing != Tearing.KEEP_ALL) {
                unsynced.clear();
                bytes = durable.clone();
                size = durable.length;
                tear(changes, random, tearing);
            }
            sync();
        }

        private void tear(List<Change> changes, Random random, Tearing tearing) {
            if (tearing == Tearing.PREFIX && !changes.isEmpty()) {
                int completeCount = random.nextInt(changes.size());
                changes.subList(0, completeCount).forEach(this::apply);
                Change torn = changes.get(completeCount);
                if (!torn.truncation()) {
                    int keep = random.nextInt(torn.bytes().length + 1);
                    apply(new Change(torn.offset(), Arrays.copyOf(torn.bytes(), keep), false));
                }
            } else if (tearing == Tearing.SECTORS) {
                for (Change change : changes) {
                    if (change.truncation()) {
                        return; // The metadata of later changes depends on the truncation.
                    }
                    for (int from = 0; from < change.bytes().length; ) {
                        int to = (int) Math.min(
                                change.bytes().length, SECTOR_BYTES - (change.offset() + from) % SECTOR_BYTES + from);
                        if (random.nextBoolean()) {
                            apply(new Change(
                                    change.offset() + from, Arrays.copyOfRange(change.bytes(), from, to), false));
                        }
                        from = to;
                    }
                }
            }
        }
    }

    /** Simulates the death of the process, which neither loses nor syncs any data. */
    public void kill() {
        failAtOperation = Long.MAX_VALUE;
    }

    /** Simulates a machine crash. */
    public void crash(Random random, Tearing tearing) {
        failAtOperation = Long.MAX_VALUE;
        if (!unsyncedNames.isEmpty() && tearing != Tearing.LOSE_ALL) {
            int kept = tearing == Tearing.KEEP_ALL ? unsyncedNames.size() : random.nextInt(unsyncedNames.size() + 1);
            durableNames = kept == 0 ? durableNames : unsyncedNames.get(kept - 1);
        }
        names = new TreeMap<>(durableNames);
        unsyncedNames.clear();
        for (Content content : names.values()) {
            content.crash(random, tearing);
        }
    }

    /** Returns the number of writes, truncations, syncs, directory changes and directory syncs so far. */
    public long operations() {
        return operations;
    }

    /**
     * Lets {@code count} more operations succeed and fails all later ones. If the first failing operation is a write,
     * it still writes {@code bytes} bytes.
     */
    public void failAfter(long count, int bytes) {
        failAtOperation = operations + count;
        failBytes = bytes;
    }

    /** Makes the creation of any larger file fail after {@code bytes} bytes have been allocated. */
    void limitNewFileSize(long bytes) {
        maxNewFileBytes = bytes;
    }

    /**
     * Returns the size of the write that {@link #failAfter} interrupted, or 0 if the failed operation was not a write.
     */
    public int failedWriteBytes() {
        return failedWriteBytes;
    }

    private boolean failsNow() throws IOException {
        if (operations > failAtOperation) {
            throw new Fault();
        }
        return operations++ == failAtOperation;
    }

    private void countOperation() throws IOException {
        if (failsNow()) {
            throw new Fault();
        }
    }

    private void recordDirectoryChange() {
        unsyncedNames.add(new TreeMap<>(names));
    }

    @Override
    public List<String> list() {
        return List.copyOf(names.keySet());
    }

    /** Makes the next attempt to open {@code file} throw {@code failure}. */
    void failNextOpen(String file, IOException failure) {
        openFailures.put(file, failure);
    }

    @Override
    public LogFile open(String file) throws IOException {
        IOException failure = openFailures.remove(file);
        if (failure != null) {
            throw failure;
        }
        Content content = names.get(file);
        if (content == null) {
            throw new NoSuchFileException(file);
        }
        return new File(content);
    }

    @Override
    public LogFile create(String file, long size) throws IOException {
        countOperation();
        Content content = new Content();
        if (size > 0) {
            Change zeros = new Change(0, new byte[(int) Math.min(size, maxNewFileBytes)], false);
            content.apply(zeros);
            content.unsynced.add(zeros);
        }
        names.put(file, content);
        recordDirectoryChange();
        if (size > maxNewFileBytes) {
            throw new Fault();
        }
        return new File(content);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        countOperation();
        Content content = names.remove(from);
        if (content == null) {
            throw new NoSuchFileException(from);
        }
        names.put(to, content);
        recordDirectoryChange();
    }

    @Override
    public void delete(String file) throws IOException {
        countOperation();
        names.remove(file);
        recordDirectoryChange();
    }

    @Override
    public void syncDirectory() throws IOException {
        countOperation();
        durableNames = new TreeMap<>(names);
        unsyncedNames.clear();
    }

    @Override
    public String describe() {
        return name;
    }

    @Override
    public void close() {
        // There is no lock to release.
    }

    /** Flips one bit of a file, in both its durable and its cached content. */
    public void flipBit(String file, int offset) throws IOException {
        Content content = names.get(file);
        if (content == null) {
            throw new NoSuchFileException(file);
        }
        content.bytes[offset] ^= 1;
        content.sync();
    }

    /** Returns the complete content of a file. */
    public byte[] bytes(String file) throws IOException {
        Content content = names.get(file);
        if (content == null) {
            throw new NoSuchFileException(file);
        }
        return Arrays.copyOf(content.bytes, content.size);
    }

    private final class File implements LogFile {
        private final Content content;

        File(Content content) {
            this.content = content;
        }

        @Override
        public long size() {
            return content.size;
        }

        @Override
        public int read(ByteBuffer target, long offset) {
            int count = (int) Math.min(target.remaining(), content.size - offset);
            if (count <= 0) {
                return target.hasRemaining() ? -1 : 0;
            }
            target.put(content.bytes, (int) offset, count);
            return count;
        }

        @Override
        public void write(ByteBuffer source, long offset) throws IOException {
            boolean fails = failsNow();
            if (fails) {
                failedWriteBytes = source.remaining();
            }
            byte[] bytes = new byte[fails ? Math.min(failBytes, source.remaining()) : source.remaining()];
            source.get(bytes);
            Change change = new Change(offset, bytes, false);
            content.apply(change);
            content.unsynced.add(change);
            if (fails) {
                throw new Fault();
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            countOperation();
            Change truncation = new Change(size, new byte[0], true);
            content.apply(truncation);
            content.unsynced.add(truncation);
        }

        @Override
        public void sync() throws IOException {
            countOperation();
            content.sync();
        }

        @Override
        public void close() {
            // There is nothing to close.
        }
    }
}

package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** A small file system for tests of disk faults. Mounting requires privileges. Not thread-safe. */
public final class SmallDisk implements AutoCloseable {
    private static final int MEGABYTE = 1 << 20;
    private static final int BROKEN_DEVICE_BYTES = 4096;
    private static final Duration UNMOUNT_TIMEOUT = Duration.ofSeconds(20);

    private final Path path;
    private final Optional<Path> image;
    private final int megabytes;

    private SmallDisk(Path path, Optional<Path> image, int megabytes) {
        this.path = path;
        this.image = image;
        this.megabytes = megabytes;
    }

    /**
     * Creates {@code path} and mounts an in-memory file system on it. Fails the test without the privilege to mount.
     */
    static SmallDisk mount(Path path, int megabytes) throws IOException {
        Files.createDirectories(path);
        String options = "mode=755,size=" + megabytes + "m"; // A node refuses a shared directory, which is the default.
        assertThat(Processes.tryRun("mount", "-t", "tmpfs", "-o", options, "shareddb-test", path.toString()))
                .as("permission to mount a file system")
                .isTrue();
        return new SmallDisk(path, Optional.empty(), megabytes);
    }

    /**
     * Creates {@code path} and mounts a file system on it, backed by the new sparse file {@code image}.
     *
     * @return the disk, or empty if the privilege or the required programs are missing
     */
    public static Optional<SmallDisk> mount(Path path, Path image, int megabytes) throws IOException {
        Files.createDirectories(path);
        SmallDisk disk = new SmallDisk(path, Optional.of(image), megabytes);
        if (disk.format()) {
            return Optional.of(disk);
        }
        Files.delete(image);
        return Optional.empty();
    }

    private boolean format() throws IOException {
        String file = image.orElseThrow().toString();
        setLength((long) megabytes * MEGABYTE);
        return Processes.tryRun("mkfs.ext4", "-q", "-F", "-m", "0", file)
                && Processes.tryRun("mount", "-o", "loop", file, path.toString());
    }

    private void setLength(long bytes) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(image.orElseThrow().toFile(), "rw")) {
            file.setLength(bytes);
        }
    }

    /** Unmounts any file system that a killed test run left mounted on {@code path}. */
    public static void unmountLeftover(Path path) {
        var _ = Files.isDirectory(path) && Processes.tryRun("umount", path.toString());
    }

    Path path() {
        return path;
    }

    long freeBytes() throws IOException {
        return Files.getFileStore(path).getUsableSpace();
    }

    /** Fills all free space with a filler file. */
    public void fill() throws IOException {
        var _ =
                // Allocates most of the space in one step.
                Processes.tryRun(
                        "fallocate",
                        "-l",
                        String.valueOf(freeBytes() - MEGABYTE),
                        fillerFile().toString());
        try (OutputStream out =
                Files.newOutputStream(fillerFile(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (freeBytes() > 0) {
                out.write(new byte[(int) Math.min(freeBytes(), MEGABYTE)]);
            }
        } catch (IOException e) {
            assertThat(freeBytes()).isLessThan(MEGABYTE); // The write is expected to fail once the disk is full.
        }
    }

    /** Frees the space that {@link #fill} used. */
    public void removeFiller() throws IOException {
        Files.deleteIfExists(fillerFile());
    }

    /**
     * Breaks the device permanently: all further device reads and writes fail with EIO. Data in the page cache remains
     * readable. Requires a disk that is backed by an image file.
     */
    public void fail() throws IOException {
        // LOOP_GET_STATUS64 and LOOP_SET_STATUS64 change the size limit in one step. A truncated image would
        // accept writes and return zeros until the device has noticed its new size.
        String shrink = "open(D, '<', $ARGV[0]) && ioctl(D, 0x4C05, $info) or die $!;"
                + " substr($info, 32, 8) = pack('Q', $ARGV[1]); ioctl(D, 0x4C04, $info) or die $!";
        assertThat(Processes.tryRun("perl", "-e", shrink, device(), String.valueOf(BROKEN_DEVICE_BYTES)))
                .isTrue();
    }

    /** Discards everything that was not synced, with {@code EXT4_IOC_SHUTDOWN} and its flag {@code NOLOGFLUSH}. */
    public void cutPower() {
        String shutDown = "open(D, '<', $ARGV[0]) && ioctl(D, 0x8004587D, $flags = pack('I', 2)) or die $!";
        assertThat(Processes.tryRun("perl", "-e", shutDown, path.toString()))
                .as("shutdown of the file system at %s", path)
                .isTrue();
    }

    /** Mounts the file system again, as a boot does. No process may use it. */
    public void remount() {
        close();
        assertThat(Processes.tryRun("mount", "-o", "loop", image.orElseThrow().toString(), path.toString()))
                .isTrue();
    }

    private String device() throws IOException {
        try (Stream<String> mounts = Files.lines(Path.of("/proc/mounts"))) {
            return mounts.map(line -> line.split(" "))
                    .filter(fields -> fields[1].equals(path.toString()))
                    .map(fields -> fields[0])
                    .reduce((earlier, last) -> last)
                    .orElseThrow();
        }
    }

    /** Replaces the disk with an empty one. No process may use the old disk. */
    public void replace() throws IOException {
        close();
        setLength(0);
        assertThat(format()).isTrue();
    }

    private Path fillerFile() {
        return path.resolve("filler");
    }

    /** Unmounts the file system, waiting briefly for processes that still use it. */
    @Override
    public void close() {
        Poll.until(path + " is unmounted", UNMOUNT_TIMEOUT, () -> Processes.tryRun("umount", path.toString()));
    }
}

package io.shareddb.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A disk that can delay its next sync. */
public final class StallingDisk implements Disk {
    private final Disk disk;
    private final AtomicLong nextStallNanos = new AtomicLong();

    public StallingDisk(Disk disk) {
        this.disk = disk;
    }

    /** Delays the next sync by {@code duration}. */
    public void stallOnce(Duration duration) {
        nextStallNanos.set(duration.toNanos());
    }

    /** Returns whether the requested stall has started. */
    public boolean hasStalled() {
        return nextStallNanos.get() == 0;
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list();
    }

    @Override
    public LogFile open(String name) throws IOException {
        return new StallingFile(disk.open(name));
    }

    @Override
    public LogFile create(String name, long size) throws IOException {
        return new StallingFile(disk.create(name, size));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void syncDirectory() throws IOException {
        disk.syncDirectory();
    }

    @Override
    public String describe() {
        return disk.describe();
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }

    private final class StallingFile implements LogFile {
        private final LogFile file;

        StallingFile(LogFile file) {
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(ByteBuffer target, long offset) throws IOException {
            return file.read(target, offset);
        }

        @Override
        public void write(ByteBuffer source, long offset) throws IOException {
            file.write(source, offset);
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public void sync() throws IOException {
            long deadline = System.nanoTime() + nextStallNanos.getAndSet(0);
            for (long remainingNanos = deadline - System.nanoTime();
                    remainingNanos > 0;
                    remainingNanos = deadline - System.nanoTime()) {
                LockSupport.parkNanos(remainingNanos);
            }
            file.sync();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}

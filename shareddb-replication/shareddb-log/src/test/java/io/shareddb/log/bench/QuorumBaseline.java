package io.shareddb.log.bench;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the minimum cost of writing to the disks of a quorum, as a baseline without a log, elections or recovery.
 *
 * <p>Each batch holds all outstanding entries. It is sent to two followers over blocking sockets, and is written and
 * synced on all three nodes. The batch completes when one follower has acknowledged it.
 */
final class QuorumBaseline {
    private static final int FILE_BYTES = 64 << 20;

    private QuorumBaseline() {}

    /** A preallocated file that is written as a ring buffer. */
    private static final class SyncedFile {
        private final FileChannel channel;
        private long offset;

        SyncedFile(Path path) throws IOException {
            channel = FileChannel.open(
                    path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
            ByteBuffer zeros = ByteBuffer.allocateDirect(1 << 20);
            for (int position = 0; position < FILE_BYTES; position += zeros.capacity()) {
                zeros.clear();
                channel.write(zeros, position);
            }
            channel.force(true);
        }

        void write(ByteBuffer bytes) throws IOException {
            if (offset + bytes.remaining() > FILE_BYTES) {
                offset = 0;
            }
            offset += channel.write(bytes, offset);
            channel.force(false);
        }
    }

    /** Runs a follower that serves one leader connection at a time. */
    static void runFollower(int port, Path directory) throws IOException {
        SyncedFile file = new SyncedFile(directory.resolve("bare"));
        ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);
        try (ServerSocket server = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            while (true) {
                try (Socket socket = server.accept()) {
                    runFollower(socket, file, buffer);
                } catch (EOFException | SocketException e) {
                    buffer.clear(); // The leader has disconnected.
                }
            }
        }
    }

    private static void runFollower(Socket socket, SyncedFile file, ByteBuffer buffer) throws IOException {
        socket.setTcpNoDelay(true);
        DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 20));
        byte[] bytes = new byte[buffer.capacity()];
        while (true) {
            int length = in.readInt();
            in.readFully(bytes, 0, length);
            buffer.clear().put(bytes, 0, length).flip();
            file.write(buffer);
            socket.getOutputStream().write(1);
        }
    }

    /** Runs the leader, and measures batches of {@code outstanding} entries each. */
    static LoadGenerator.Result runLeader(
            List<Integer> ports, Path directory, int outstanding, int entryBytes, int seconds)
            throws IOException, InterruptedException {
        SyncedFile file = new SyncedFile(directory.resolve("bare"));
        List<Socket> sockets = new ArrayList<>();
        AtomicLong acknowledgedRounds = new AtomicLong();
        AtomicLong[] counts = {new AtomicLong(), new AtomicLong()};
        Thread leader = Thread.currentThread();
        for (int i = 0; i < ports.size(); i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(i));
            socket.setTcpNoDelay(true);
            sockets.add(socket);
            AtomicLong count = counts[i];
            Thread reader = new Thread(() -> readAcknowledgements(socket, count, acknowledgedRounds, leader));
            reader.setDaemon(true);
            reader.start();
        }
        org.HdrHistogram.Histogram latency = new org.HdrHistogram.Histogram(60_000_000L, 3);
        ByteBuffer batch = ByteBuffer.allocateDirect(4 + outstanding * entryBytes);
        byte[] frame = new byte[batch.capacity()];
        ByteBuffer.wrap(frame).putInt(outstanding * entryBytes);
        long start = System.nanoTime();
        long rounds = 0;
        while (System.nanoTime() - start < seconds * 1_000_000_000L) {
            long begin = System.nanoTime();
            for (Socket socket : sockets) {
                socket.getOutputStream().write(frame);
            }
            batch.clear();
            file.write(batch);
            rounds++;
            while (acknowledgedRounds.get() < rounds) {
                LockSupport.park();
            }
            latency.recordValueWithCount((System.nanoTime() - begin) / 1_000, outstanding);
        }
        double elapsedSeconds = (System.nanoTime() - start) / 1e9;
        for (Socket socket : sockets) {
            socket.close();
        }
        return new LoadGenerator.Result(rounds * outstanding / elapsedSeconds, latency);
    }

    private static void readAcknowledgements(
            Socket socket, AtomicLong count, AtomicLong acknowledgedRounds, Thread leader) {
        try {
            while (socket.getInputStream().read() >= 0) {
                long acknowledged = count.incrementAndGet();
                acknowledgedRounds.accumulateAndGet(acknowledged, Math::max);
                LockSupport.unpark(leader);
            }
        } catch (IOException e) {
            // The measurement has finished and closed the socket.
        }
    }
}

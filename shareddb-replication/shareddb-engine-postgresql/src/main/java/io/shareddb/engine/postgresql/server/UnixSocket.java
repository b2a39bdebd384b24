package io.shareddb.engine.postgresql.server;

import io.shareddb.log.io.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/**
 * A connected Unix domain socket with a read timeout, for which the JDK has no {@link Socket}. One thread may read
 * while another one writes, and any thread may close the socket.
 */
public final class UnixSocket extends Socket {
    private static final int BUFFER_BYTES = 64 << 10;

    private final SocketChannel channel;
    private final Selector readable = Selector.open();
    private final Selector writable = Selector.open();
    private volatile int timeoutMillis;

    /** Wraps a connected channel, which this socket owns from now on. */
    public UnixSocket(SocketChannel channel) throws IOException {
        this.channel = channel;
        channel.configureBlocking(false);
        channel.register(readable, SelectionKey.OP_READ);
        channel.register(writable, SelectionKey.OP_WRITE);
    }

    /** Connects to the socket file {@code path}. */
    public static UnixSocket connect(Path path) throws IOException {
        return new UnixSocket(SocketChannel.open(UnixDomainSocketAddress.of(path)));
    }

    @Override
    public InputStream getInputStream() {
        return new BulkInputStream() {
            @Override
            protected int readBulk(byte[] bytes, int offset, int length) throws IOException {
                ByteBuffer target = ByteBuffer.wrap(bytes, offset, Math.min(length, BUFFER_BYTES));
                int count;
                while ((count = channel.read(target)) == 0) {
                    await(readable, timeoutMillis);
                }
                return count;
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                int done = 0;
                while (done < length) {
                    int count =
                            channel.write(ByteBuffer.wrap(bytes, offset + done, Math.min(length - done, BUFFER_BYTES)));
                    if (count == 0) {
                        await(writable, 0);
                    }
                    done += count;
                }
            }
        };
    }

    private void await(Selector selector, int millis) throws IOException {
        try {
            boolean ready = selector.select(key -> {}, millis) > 0;
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted while waiting for the engine");
            }
            if (!ready && millis > 0 && channel.isOpen()) {
                throw new SocketTimeoutException("the engine has not answered for " + millis + "ms");
            }
        } catch (ClosedSelectorException e) {
            throw new SocketException("the socket is closed");
        }
    }

    @Override
    public synchronized void setSoTimeout(int millis) {
        timeoutMillis = millis;
    }

    @Override
    public synchronized int getSoTimeout() {
        return timeoutMillis;
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public synchronized void close() throws IOException {
        try (readable;
                writable;
                channel) {
            super.close(); // TCP options, which the driver sets, go to an unconnected socket of the superclass.
        }
    }
}

package io.shareddb.server.proxy;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** A TCP relay to a local port. While it is paused, it accepts connections but forwards no data. */
public final class PausableTcpRelay implements AutoCloseable {
    private final ServerSocket listener;
    private final int targetPort;
    private final InetAddress source;
    private final List<Socket> clients = new CopyOnWriteArrayList<>();
    private volatile boolean forwarding = true;

    PausableTcpRelay(int targetPort) throws IOException {
        this(targetPort, InetAddress.getLoopbackAddress());
    }

    /** Starts a relay whose connections reach the target from the local address {@code source}. */
    public PausableTcpRelay(int targetPort, InetAddress source) throws IOException {
        this.source = source;
        this.listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        this.targetPort = targetPort;
        startThread(this::accept);
    }

    private static void startThread(IoAction action) {
        Thread thread = new Thread(() -> {
            try {
                action.run();
            } catch (IOException e) {
                // One side has closed the connection.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private interface IoAction {
        void run() throws IOException;
    }

    public int port() {
        return listener.getLocalPort();
    }

    void resume() {
        forwarding = true;
    }

    void pause() {
        forwarding = false;
    }

    private void accept() throws IOException {
        while (true) {
            Socket client = listener.accept();
            clients.add(client);
            Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort, source, 0);
            startThread(() -> forward(client, server));
            startThread(() -> forward(server, client));
        }
    }

    private void forward(Socket from, Socket to) throws IOException {
        try (from;
                to) {
            byte[] bytes = new byte[1 << 16];
            InputStream in = from.getInputStream();
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                while (!forwarding) {
                    LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
                }
                to.getOutputStream().write(bytes, 0, count);
            }
        }
    }

    @Override
    public void close() throws IOException {
        resume();
        listener.close();
        for (Socket client : clients) {
            client.close();
        }
    }
}

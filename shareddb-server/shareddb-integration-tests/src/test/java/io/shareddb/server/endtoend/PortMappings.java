package io.shareddb.server.endtoend;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Forwards TCP connections from outside ports to inside ports, as the port mappings of a container do. */
final class PortMappings implements AutoCloseable {
    private final List<ServerSocket> listeners = new ArrayList<>();

    void add(InetSocketAddress outside, InetSocketAddress inside) throws IOException {
        ServerSocket listener = new ServerSocket();
        listeners.add(listener);
        listener.bind(outside);
        inBackground(() -> {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                inBackground(() -> forward(client, inside));
            }
        });
    }

    private static void forward(Socket client, InetSocketAddress inside) throws IOException {
        try (client;
                Socket server = new Socket(inside.getAddress(), inside.getPort())) {
            inBackground(() -> copy(server, client));
            copy(client, server);
        }
    }

    private static void copy(Socket from, Socket to) throws IOException {
        try (to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        }
    }

    private interface SocketTask {
        void run() throws IOException;
    }

    private static void inBackground(SocketTask task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException expected) {
                        // A closed or refused connection ends the task.
                    }
                },
                "port-mapping");
        thread.setDaemon(true);
        thread.start();
    }

    /** Stops accepting connections. An open connection ends when one of its sides closes it. */
    @Override
    public void close() throws IOException {
        for (ServerSocket listener : listeners) {
            listener.close();
        }
    }
}

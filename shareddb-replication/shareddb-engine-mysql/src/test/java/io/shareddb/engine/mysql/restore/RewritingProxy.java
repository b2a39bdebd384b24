package io.shareddb.engine.mysql.restore;

import io.shareddb.log.io.DaemonThreads;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** Stands in for the proxy during one session, and replaces the queries that start with given prefixes. */
final class RewritingProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());

    RewritingProxy(int enginePort, Map<String, String> replacements) throws IOException {
        start(() -> {
            try (Socket client = listener.accept();
                    Socket engine = new Socket(InetAddress.getLoopbackAddress(), enginePort)) {
                client.setTcpNoDelay(true);
                engine.setTcpNoDelay(true);
                start(() -> engine.getInputStream().transferTo(client.getOutputStream()));
                DataInputStream in = new DataInputStream(client.getInputStream());
                while (true) { // Ends with an exception when the client disconnects.
                    engine.getOutputStream().write(nextPacket(in, replacements));
                }
            }
        });
    }

    private static byte[] nextPacket(DataInputStream in, Map<String, String> replacements) throws IOException {
        int header = Integer.reverseBytes(in.readInt());
        String payload = new String(in.readNBytes(header & 0xffffff), StandardCharsets.ISO_8859_1);
        byte[] sent = replacements.entrySet().stream()
                .filter(entry -> payload.startsWith("\3" + entry.getKey()))
                .map(entry -> "\3" + entry.getValue())
                .findFirst()
                .orElse(payload)
                .getBytes(StandardCharsets.ISO_8859_1);
        return ByteBuffer.allocate(4 + sent.length)
                .putInt(Integer.reverseBytes((header & 0xff000000) | sent.length))
                .put(sent)
                .array();
    }

    private static void start(Callable<Long> task) {
        DaemonThreads.start("rewriting-proxy", new FutureTask<>(task));
    }

    InetSocketAddress address() {
        return new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}

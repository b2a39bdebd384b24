package io.shareddb.engine.managed;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Checks that a managed engine answers a new connection, for protocols in which the client speaks first. Stateless. */
public final class ConnectionProbe {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int MAX_REPLY_BYTES = 4096;

    private ConnectionProbe() {}

    /**
     * Sends {@code request} to {@code port} on 127.0.0.1, and returns when the engine has replied or closed the
     * connection. The proxy uses Unix sockets, so a flood of its logins does not queue ahead of this connection.
     *
     * @throws java.net.SocketTimeoutException if the engine stays silent
     */
    public static void awaitReply(int port, byte[] request) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(NetUtil.LOCALHOST4, port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(request);
            // Unread bytes would turn the close into a reset, which the engine logs.
            var _ = socket.getInputStream().read(new byte[MAX_REPLY_BYTES]);
        }
    }
}

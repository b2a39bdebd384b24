package io.shareddb.server.endtoend;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Sends the heads of HTTP requests, each on a connection that stays open until this object is closed. */
final class RawRequests implements AutoCloseable {
    private static final int READ_TIMEOUT_MILLIS = 30_000;

    private final ApiClient api;
    private final List<Socket> sockets = new ArrayList<>();

    RawRequests(ApiClient api) {
        this.api = api;
    }

    /** Sends a request such as {@code GET /v1/cluster} without waiting for its response. */
    Socket send(String request, String... headers) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port());
        sockets.add(socket);
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        List<String> lines = new ArrayList<>(
                List.of(request + " HTTP/1.1", "Host: 127.0.0.1", "Authorization: " + api.authorization()));
        lines.addAll(List.of(headers));
        socket.getOutputStream().write((String.join("\r\n", lines) + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /** Sends a request, and returns the status of its response. */
    int status(String request, String... headers) throws IOException {
        byte[] start = send(request, headers).getInputStream().readNBytes("HTTP/1.1 200".length());
        return Integer.parseInt(new String(start, StandardCharsets.US_ASCII).substring("HTTP/1.1 ".length()));
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}

package io.shareddb.api.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.log.io.SilenceLimit;
import io.shareddb.log.tls.NodeTls;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.xnio.IoUtils;

/**
 * The connection for one request with a long response: the lines of a peer's {@link ReportStreams}, or a snapshot. Not
 * thread-safe, except for {@link #close}.
 *
 * <p>The connection is a blocking socket, because a line then wakes one thread once. The JDK's HTTP client passes each
 * line through several threads, which is a large part of an idle node's work. That client also cannot apply a
 * {@link SilenceLimit}.
 */
final class PeerConnection implements AutoCloseable {
    private static final Pattern CONTENT_LENGTH = Pattern.compile("(?i)Content-Length: *(\\d{1,18})");
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] (\\d{3})\\b.*");

    /** A report lists the members, which take a few hundred bytes each. */
    private static final int MAX_LINE_BYTES = 1 << 20;

    private final Socket socket;
    private InputStream in = InputStream.nullInputStream();
    private OptionalLong contentLength = OptionalLong.empty();

    /** Takes ownership of a socket that is not connected yet. */
    PeerConnection(Socket socket) {
        this.socket = socket;
    }

    /**
     * Connects to the peer, sends a request, and returns the HTTP status. Call this method only once.
     *
     * @param requestLine with HTTP/1.0, the response has no framing and suits {@link #readLine}; with HTTP/1.1, it
     *     suits {@link #body}
     */
    int request(
            PeerAddress address,
            Optional<NodeTls> tls,
            String requestLine,
            Duration connectTimeout,
            Duration readTimeout)
            throws IOException {
        socket.connect(new InetSocketAddress(address.host(), address.port()), (int) connectTimeout.toMillis());
        socket.setSoTimeout((int) readTimeout.toMillis());
        socket.setTcpNoDelay(true);
        SilenceLimit.LONG_WORK.applyTo(socket);
        Socket stream = tls.isPresent() ? secure(address, tls.get()) : socket;
        String request = requestLine + "\r\nHost: " + address.authority() + "\r\n\r\n";
        stream.getOutputStream().write(request.getBytes(US_ASCII));
        in = new BufferedInputStream(stream.getInputStream());
        String line = readWholeLine();
        Matcher status = STATUS_LINE.matcher(line);
        if (!status.matches()) {
            throw new ProtocolException("the response is not HTTP");
        }
        while (!line.isEmpty()) {
            line = readWholeLine();
            Matcher length = CONTENT_LENGTH.matcher(line);
            if (length.matches()) {
                contentLength = OptionalLong.of(Long.parseLong(length.group(1)));
            }
        }
        return Integer.parseInt(status.group(1));
    }

    /** Returns the body of the response, which closes this connection when it is closed. */
    InputStream body() {
        return new ResponseBody(this, contentLength);
    }

    int read(byte[] buffer, int offset, int length) throws IOException {
        return in.read(buffer, offset, length);
    }

    /**
     * Returns the next line with its line feed. At the end of the response, the result lacks one and may be empty.
     *
     * @throws java.net.SocketTimeoutException if the peer stays silent for the read timeout
     */
    String readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int octet = in.read(); octet >= 0; octet = in.read()) {
            line.write(octet);
            if (octet == '\n') {
                break;
            } else if (line.size() > MAX_LINE_BYTES) {
                throw new ProtocolException("the response has a line of more than " + MAX_LINE_BYTES + " bytes");
            }
        }
        return line.toString(UTF_8);
    }

    private Socket secure(PeerAddress address, NodeTls tls) throws IOException {
        SSLSocket secure =
                (SSLSocket) tls.context().getSocketFactory().createSocket(socket, address.host(), address.port(), true);
        secure.setSSLParameters(tls.parameters());
        return secure;
    }

    /** Returns the next line without its line break, and fails at the end of the connection. */
    String readWholeLine() throws IOException {
        String line = readLine();
        if (!line.endsWith("\n")) {
            throw new EOFException("the connection was closed");
        }
        return line.strip();
    }

    /** Closes the connection without blocking. A read in progress fails. */
    @Override
    public void close() {
        IoUtils.safeClose(socket);
    }
}

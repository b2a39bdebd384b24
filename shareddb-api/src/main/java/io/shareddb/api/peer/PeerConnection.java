package io.shareddb.api.peer;

import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.tls.NodeTls;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.io.CloseMode;
import org.xnio.IoUtils;

/**
 * An HTTP connection to a peer. Not thread-safe, except for {@link #close}, which never blocks.
 *
 * <p>The connection uses a channel. Unlike a plain socket, a channel ends a read when its thread is interrupted, and
 * ignores the JVM's SOCKS proxy.
 */
final class PeerConnection extends DefaultBHttpClientConnection {
    private static final Http1Config CONFIG =
            Http1Config.custom().setBufferSize(8 << 10).build();

    private final SocketChannel channel;
    private boolean handshaking; // From the start of the TLS handshake until the first request has been sent.
    private volatile Runnable untrack = () -> {};

    /** Creates a connection whose {@link #socket} is not connected yet. */
    PeerConnection() throws IOException {
        super(CONFIG);
        channel = SocketChannel.open();
        bind(channel.socket());
    }

    Socket socket() {
        return channel.socket();
    }

    /** Performs the TLS handshake on the connected socket. */
    void secure(PeerAddress address, NodeTls tls) throws IOException {
        SSLSocket secure = (SSLSocket)
                tls.context().getSocketFactory().createSocket(socket(), address.host(), address.port(), true);
        secure.setSSLParameters(tls.parameters());
        handshaking = true;
        secure.startHandshake();
        untrack = tls.track(secure.getSession(), this::close);
        if (!isOpen()) { // Another thread has closed the connection meanwhile.
            untrack.run();
        }
        bind(secure, socket());
    }

    @Override
    public ClassicHttpResponse receiveResponseHeader() throws HttpException, IOException {
        handshaking = false;
        return super.receiveResponseHeader();
    }

    /**
     * Returns the exception to report for a broken connection. In TLS 1.3, a client continues to write while the peer
     * checks its certificate. If the peer rejects it, a write may fail before the client has read the alert. That peer
     * is running, and a recovery must not consider it unreachable.
     */
    IOException explain(IOException failure) {
        boolean explained = failure instanceof SSLException || failure instanceof SocketTimeoutException;
        return handshaking && !explained ? new SSLException(FailureText.of(failure), failure) : failure;
    }

    /**
     * Returns whether the peer has ended this idle connection, which is the only reason for it to send anything. The
     * inherited check would delay each request by a millisecond.
     */
    @Override
    public boolean isStale() {
        try {
            channel.configureBlocking(false);
            int count = channel.read(ByteBuffer.allocate(1));
            channel.configureBlocking(true);
            return count != 0;
        } catch (IOException e) {
            return true;
        }
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    /** Closes the channel without TLS's closing message, which could wait for the peer. A read in progress fails. */
    @Override
    public void close() {
        IoUtils.safeClose(channel);
        untrack.run();
    }

    @Override
    public void close(CloseMode mode) {
        close();
    }
}

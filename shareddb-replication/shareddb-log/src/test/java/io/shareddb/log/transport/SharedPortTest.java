package io.shareddb.log.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.tls.PendingConnections;
import io.shareddb.testing.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SharedPortTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /** This transfer would take many minutes if the port kept reading one byte at a time. */
    @Test
    @Timeout(30)
    void largeTransferReachesTheSecondServer() throws IOException {
        byte[] sent = new byte[32 << 20];
        Arrays.fill(sent, (byte) 'x');
        try (ServerSocket second = new ServerSocket(0, 1, LOOPBACK);
                SharedPort port = new SharedPort(
                        new InetSocketAddress(LOOPBACK, 0),
                        new InetSocketAddress(LOOPBACK, second.getLocalPort()),
                        new PendingConnections(1))) {
            CompletableFuture<Void> sending =
                    CompletableFuture.runAsync(() -> send(sent, port.address()), Threads.PER_TASK);
            try (Socket accepted = second.accept()) {
                byte[] received = accepted.getInputStream().readAllBytes();
                sending.join();

                assertThat(received).hasSizeGreaterThan(sent.length); // The PROXY header comes first.
                assertThat(Arrays.mismatch(
                                received, received.length - sent.length, received.length, sent, 0, sent.length))
                        .isEqualTo(-1);
            }
        }
    }

    @Test
    @Timeout(30)
    void onlyUnauthenticatedConnectionsAreClosedAtTheLimit() throws IOException {
        PendingConnections pending = new PendingConnections(1);
        try (ServerSocket second = new ServerSocket(0, 3, LOOPBACK);
                SharedPort port = new SharedPort(
                        new InetSocketAddress(LOOPBACK, 0),
                        new InetSocketAddress(LOOPBACK, second.getLocalPort()),
                        pending);
                Socket node = connect(port);
                Socket nodeServerSide = second.accept()) {
            pending.remove((InetSocketAddress) node.getLocalSocketAddress());
            try (Socket older = connect(port);
                    Socket olderServerSide = second.accept();
                    Socket newer = connect(port);
                    Socket newerServerSide = second.accept()) {
                assertThat(older.getInputStream().read()).isEqualTo(-1);
                // Returns when the port closes the connection.
                olderServerSide.getInputStream().transferTo(OutputStream.nullOutputStream());

                nodeServerSide.getOutputStream().write(1);
                newerServerSide.getOutputStream().write(2);
                assertThat(node.getInputStream().read()).isEqualTo(1);
                assertThat(newer.getInputStream().read()).isEqualTo(2);
            }
        }
    }

    private static Socket connect(SharedPort port) throws IOException {
        Socket socket = new Socket(LOOPBACK, port.address().getPort());
        socket.getOutputStream().write('x');
        return socket;
    }

    private static void send(byte[] bytes, InetSocketAddress address) {
        try (Socket socket = new Socket(address.getAddress(), address.getPort());
                OutputStream out = socket.getOutputStream()) {
            out.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

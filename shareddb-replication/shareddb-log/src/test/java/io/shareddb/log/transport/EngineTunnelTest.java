package io.shareddb.log.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.io.PacketLoss;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.tls.PendingConnections;
import io.shareddb.testing.Tags;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class EngineTunnelTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    @TempDir
    Path directory;

    @Test
    void onlyNodesWithTheSecretReachTheEngine() throws IOException {
        Path target = directory.resolve("engine");
        try (ServerSocketChannel engine =
                        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(target));
                SharedPort port = new SharedPort(ANY_PORT, ANY_PORT, new PendingConnections(4))) {
            EngineTunnel.serve(port, NodeTls.ofSecret("a", new byte[] {1}, Optional.empty()), target);

            // The stranger trusts the cluster, so only the server's check of its certificate can stop it.
            NodeTls stranger = NodeTls.ofSecret("b", new byte[] {2}, Optional.of(new byte[] {1}));
            Closeable refused = EngineTunnel.listen(directory.resolve("b"), port.address(), stranger);
            try (refused;
                    SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("b")))) {
                assertThat(Channels.newInputStream(client).read()).isEqualTo(-1);
            }

            Closeable accepted = EngineTunnel.listen(
                    directory.resolve("c"), port.address(), NodeTls.ofSecret("c", new byte[] {1}, Optional.empty()));
            try (accepted;
                    SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("c")))) {
                Channels.newOutputStream(client).write(7);
                try (SocketChannel first = engine.accept()) {
                    assertThat(Channels.newInputStream(first).read()).isEqualTo(7);
                    Channels.newOutputStream(first).write(8);
                }
                assertThat(Channels.newInputStream(client).readAllBytes()).containsExactly(8);
            }
        }
    }

    @Test
    @Tag(Tags.SLOW)
    @Timeout(50)
    void silentNetworkEndsBothSidesWhileDataIsInFlight() throws IOException {
        Path target = directory.resolve("engine");
        Path socket = directory.resolve("tunnel");
        NodeTls tls = NodeTls.ofSecret("a", new byte[] {1}, Optional.empty());
        try (ServerSocketChannel engine =
                        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(target));
                SharedPort port = new SharedPort(ANY_PORT, ANY_PORT, new PendingConnections(4))) {
            EngineTunnel.serve(port, tls, target);
            Closeable tunnel = EngineTunnel.listen(socket, port.address(), tls);
            try (tunnel;
                    SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket));
                    SocketChannel server = engine.accept()) {
                Channels.newOutputStream(client).write(7);
                assertThat(Channels.newInputStream(server).read()).isEqualTo(7);

                PacketLoss.silenceConnectionsTo(port.address());
                Channels.newOutputStream(client).write(8);
                Channels.newOutputStream(server).write(9);

                assertThat(Channels.newInputStream(client).read()).isEqualTo(-1);
                assertThat(Channels.newInputStream(server).read()).isEqualTo(-1);
            }
        }
    }
}

package io.shareddb.log.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.NodeId;
import io.shareddb.log.tls.PendingConnections;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.SLOW)
class EngineMeshTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId MOVED = new NodeId("moved");

    @TempDir
    Path directory;

    @Test
    void onlyTheNamedMemberAnswersAndItsSilenceEndsTheConnection() throws IOException {
        try (ServerSocketChannel engine =
                        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address(B, B));
                SharedPort port = new SharedPort(ANY_PORT, ANY_PORT, new PendingConnections(4));
                MemberTunnels tunnelsOfA = tunnels(port, A);
                MemberTunnels tunnelsOfB = tunnels(port, B);
                EngineMesh meshOfA = mesh(tunnelsOfA);
                EngineMesh meshOfB = mesh(tunnelsOfB)) {
            meshOfA.update(List.of(A, B, MOVED));
            meshOfB.update(List.of(A, B));

            try (SocketChannel misdirected = SocketChannel.open(address(A, MOVED))) {
                assertThat(Channels.newInputStream(misdirected).read()).isEqualTo(-1);
            }
            try (SocketChannel client = SocketChannel.open(address(A, B));
                    SocketChannel first = engine.accept()) {
                Channels.newOutputStream(client).write(7);
                assertThat(Channels.newInputStream(first).read()).isEqualTo(7);
                Channels.newOutputStream(first).write(8);
                assertThat(Channels.newInputStream(client).readAllBytes()).containsExactly(8);
            }
        }
    }

    private static MemberTunnels tunnels(SharedPort port, NodeId self) {
        return new MemberTunnels(
                port,
                new NettyLogTransport.Settings(
                        "cluster", self, port.address(), node -> Optional.of(port.address()), Optional.empty()));
    }

    private EngineMesh mesh(MemberTunnels tunnels) {
        return new EngineMesh(tunnels, node -> address(tunnels.self(), node).getPath(), Duration.ofSeconds(2));
    }

    private UnixDomainSocketAddress address(NodeId from, NodeId to) {
        return UnixDomainSocketAddress.of(directory.resolve(from + "-" + to));
    }
}

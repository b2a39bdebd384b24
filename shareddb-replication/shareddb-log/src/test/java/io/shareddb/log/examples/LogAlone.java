package io.shareddb.log.examples;

import io.shareddb.log.LogEntry;
import io.shareddb.log.LogListener;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.raft.LogSettings;
import io.shareddb.log.raft.RaftReplicatedLog;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.transport.NettyLogTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** An example that uses the replicated log without a database, to replicate a counter on three nodes. */
public final class LogAlone implements LogListener {
    private static final byte[] SECRET = "known to all nodes".getBytes(StandardCharsets.UTF_8);

    private final CompletableFuture<Long> leaderTerm = new CompletableFuture<>();
    private final BlockingQueue<Long> values = new LinkedBlockingQueue<>();
    private long appliedIndex;
    private long counter;

    /** Opens and starts one node. {@code addresses} contains the listen addresses of all nodes. */
    public RaftReplicatedLog open(NodeId self, Map<NodeId, InetSocketAddress> addresses, Path directory)
            throws IOException {
        NettyLogTransport transport = new NettyLogTransport(new NettyLogTransport.Settings(
                "example",
                self,
                Objects.requireNonNull(addresses.get(self)),
                peer -> Optional.ofNullable(addresses.get(peer)),
                Optional.of(NodeTls.ofSecret(self.value(), SECRET, Optional.empty()))));
        List<NodeId> voters = addresses.keySet().stream().sorted().toList();
        RaftReplicatedLog log = RaftReplicatedLog.open(LogSettings.of("example", self, voters), directory, transport);
        log.start(this);
        return log;
    }

    /**
     * Returns a future that completes with the term when this node becomes the leader. After that,
     * {@code log.append(term, add(5))} adds 5 on every node.
     */
    public CompletableFuture<Long> leaderTerm() {
        return leaderTerm;
    }

    /** Returns a queue that receives each new value of the counter. */
    public BlockingQueue<Long> values() {
        return values;
    }

    /** Returns the payload of an entry that adds {@code number} to the counter. */
    public static ByteBuffer add(long number) {
        return ByteBuffer.wrap(Long.toString(number).getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the addresses of the nodes n1 to n3, which are consecutive ports on the loopback interface. */
    public static Map<NodeId, InetSocketAddress> addresses(int firstPort) {
        InetAddress host = InetAddress.getLoopbackAddress();
        return Map.of(
                new NodeId("n1"), new InetSocketAddress(host, firstPort),
                new NodeId("n2"), new InetSocketAddress(host, firstPort + 1),
                new NodeId("n3"), new InetSocketAddress(host, firstPort + 2));
    }

    @Override
    public void onCommitted(LogEntry entry) {
        ByteBuffer payload = entry.payload();
        if (entry.position().index() > appliedIndex && payload.hasRemaining()) {
            counter += Long.parseLong(StandardCharsets.US_ASCII.decode(payload).toString());
            values.add(counter);
        }
        appliedIndex = entry.position().index();
    }

    @Override
    public ByteBuffer takeSnapshot() {
        return ByteBuffer.allocate(Long.BYTES).putLong(counter).flip();
    }

    @Override
    public void onSnapshot(Position position, ByteBuffer snapshot, long firstIndex) {
        counter = snapshot.getLong();
        appliedIndex = position.index();
    }

    @Override
    public void onLeader(long term) {
        leaderTerm.complete(term);
    }

    @Override
    public void onNotLeader(long term) {
        // Appends of that term fail from now on.
    }

    @Override
    public void onLeaderChanged(Optional<NodeId> leader, long term) {
        // A real application would redirect its clients to the new leader.
    }

    @Override
    public void onReseedRequired(long firstAvailable) {
        throw new IllegalStateException("copy the counter from another node, then RaftReplicatedLog.reset");
    }

    @Override
    public void onFatal(Throwable cause) {
        throw new IllegalStateException("this node has failed", cause);
    }
}

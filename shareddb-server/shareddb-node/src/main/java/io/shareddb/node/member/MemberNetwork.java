package io.shareddb.node.member;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.peer.PeerStatusPoller;
import io.shareddb.engine.ReplicaSetEngine;
import io.shareddb.log.transport.EngineMesh;
import io.shareddb.log.transport.MemberTunnels;
import io.shareddb.log.transport.NettyLogTransport;
import io.shareddb.node.lifecycle.Closer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The connections of a member to its peers: the log's transport, and the tunnels of clients and engines. */
final class MemberNetwork implements AutoCloseable {
    private final NettyLogTransport transport;
    private final MemberTunnels tunnels;
    private final Optional<EngineMesh> mesh;

    MemberNetwork(MemberContext node, MemberDirectory directory, PeerStatusPoller poller, Closer opened) {
        NettyLogTransport.Settings settings = settings(node, directory, poller);
        transport = opened.register("transport", new NettyLogTransport(settings, Optional.of(node.port())));
        tunnels = opened.register("tunnels", new MemberTunnels(node.port(), settings));
        Duration maxSilence = node.config().cluster().leaderTimeout().plus(ReplicaSetEngine.HEARTBEAT_INTERVAL);
        mesh = node.replicaSet().map(process -> new EngineMesh(tunnels, process::socketOf, maxSilence));
    }

    private static NettyLogTransport.Settings settings(
            MemberContext node, MemberDirectory directory, PeerStatusPoller poller) {
        return new NettyLogTransport.Settings(
                node.membership().clusterId(),
                node.id(),
                node.port().address(),
                peer -> directory
                        .member(peer)
                        .filter(_ -> poller.isAcceptedBy(peer)) // A copy must send no entries or sessions.
                        .map(member -> InetSocketAddress.createUnresolved(member.host(), member.clusterPort())),
                node.tls(),
                node.peers().dialer());
    }

    NettyLogTransport transport() {
        return transport;
    }

    MemberTunnels tunnels() {
        return tunnels;
    }

    /** Connects the engine of a replica set to the engines of {@code members}. */
    void connectEngines(List<Member> members) throws IOException {
        if (mesh.isPresent()) {
            mesh.get().update(members.stream().map(Member::id).toList());
        }
    }

    /** Closes the tunnels. The log closes its transport. */
    @Override
    public void close() {
        mesh.ifPresent(EngineMesh::close);
        tunnels.close();
    }
}

package io.shareddb.log.tls;

import java.security.PublicKey;
import java.security.cert.TrustAnchor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Closes the connections whose peers have proven only a secret that is no longer trusted. Thread-safe.
 *
 * <p>A node keeps its key during a rotation of the secret. Once any handshake has shown that the new CA certifies this
 * key, the node's earlier connections may stay open too, and so may the client sessions that they carry.
 */
final class TrustedConnections {
    // This object guards all fields, so that no connection is added unchecked while the CAs change.
    private final Set<Proof> proofs = new HashSet<>();
    private final Set<Connection> connections = new HashSet<>();
    private Set<PublicKey> authorities = Set.of();

    private record Proof(PublicKey peer, PublicKey authority) {}

    private record Connection(PublicKey peer, Runnable close) {}

    /** Records that a CA certifies the key of a peer. */
    synchronized void addProof(PublicKey peer, TrustAnchor authority) {
        proofs.add(new Proof(peer, authority.getCAPublicKey()));
    }

    /** Implements {@link NodeTls#track}. */
    Runnable add(PublicKey peer, Runnable close) {
        Connection connection = new Connection(peer, close);
        if (!addIfTrusted(connection)) {
            close.run();
        }
        return () -> remove(connection);
    }

    private synchronized boolean addIfTrusted(Connection connection) {
        boolean trusted = isTrusted(connection);
        if (trusted) {
            connections.add(connection);
        }
        return trusted;
    }

    private synchronized void remove(Connection connection) {
        connections.remove(connection);
    }

    /** Closes the connections of all peers that none of {@code anchors} has certified. */
    void trustOnly(Collection<TrustAnchor> anchors) {
        removeUntrusted(anchors).forEach(connection -> connection.close().run());
    }

    private synchronized List<Connection> removeUntrusted(Collection<TrustAnchor> anchors) {
        authorities = anchors.stream().map(TrustAnchor::getCAPublicKey).collect(Collectors.toSet());
        proofs.removeIf(proof -> !authorities.contains(proof.authority()));
        List<Connection> untrusted = new ArrayList<>(connections);
        untrusted.removeIf(this::isTrusted);
        untrusted.forEach(connections::remove);
        return untrusted;
    }

    private boolean isTrusted(Connection connection) {
        return authorities.stream().anyMatch(authority -> proofs.contains(new Proof(connection.peer(), authority)));
    }
}

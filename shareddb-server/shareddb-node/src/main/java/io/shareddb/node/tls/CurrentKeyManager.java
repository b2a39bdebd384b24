package io.shareddb.node.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents the current certificate to clients, and the node certificate to peers that request it through
 * {@link PeerTls}. Open connections keep their certificate. Thread-safe.
 */
final class CurrentKeyManager extends X509ExtendedKeyManager {
    private static final String NODE_PREFIX = "node:"; // Cannot clash with a serial number, which has no colon.

    private final @Nullable PeerTls peers;
    private volatile CertificateFiles.Content current;
    private volatile CertificateFiles.Content previous; // Used by handshakes that began before the last change.

    /**
     * Creates a key manager with an initial certificate.
     *
     * @param peers provides the certificate for other nodes; if {@code null}, they get the client-facing certificate
     */
    CurrentKeyManager(CertificateFiles.Content initial, @Nullable PeerTls peers) {
        this.peers = peers;
        current = initial;
        previous = initial;
    }

    void set(CertificateFiles.Content next) {
        previous = current;
        current = next;
    }

    CertificateFiles.Content current() {
        return current;
    }

    private static String alias(CertificateFiles.Content content) {
        return content.certificate().getSerialNumber().toString(16);
    }

    private CertificateFiles.Content byAlias(String alias) {
        CertificateFiles.Content latest = current;
        return alias.equals(alias(latest)) ? latest : previous;
    }

    private boolean matchesKeyType(String keyType) {
        return keyType.equals(current.key().getAlgorithm());
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        if (peers != null && engine != null && peers.isRequestedBy(engine)) {
            String alias = peers.tls().keys().chooseEngineServerAlias(keyType, issuers, engine);
            return alias == null ? null : NODE_PREFIX + alias;
        }
        return matchesKeyType(keyType) ? alias(current) : null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return chooseEngineServerAlias(keyType, issuers, null);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return matchesKeyType(keyType) ? new String[] {alias(current)} : null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        if (peers != null && alias.startsWith(NODE_PREFIX)) {
            return peers.tls().keys().getCertificateChain(alias.substring(NODE_PREFIX.length()));
        }
        return byAlias(alias).chain().toArray(new X509Certificate[0]);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        if (peers != null && alias.startsWith(NODE_PREFIX)) {
            return peers.tls().keys().getPrivateKey(alias.substring(NODE_PREFIX.length()));
        }
        return byAlias(alias).key();
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return null;
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }
}

package io.shareddb.log.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS 1.3 between nodes. Both sides present a certificate, and no data from a peer is processed before its
 * certificate has been verified. Thread-safe.
 *
 * <p>{@link #ofSecret} needs only a secret that all nodes share. Each node generates its own key and certifies it with
 * a CA that is derived from the secret. {@link #ofFiles} uses externally issued certificates, which
 * {@link #replaceWith} renews. Callers must therefore request the Netty contexts anew for each connection.
 */
public final class NodeTls {
    private static final String[] PROTOCOLS = {"TLSv1.3"};
    private static final String[] CIPHERS = {"TLS_AES_128_GCM_SHA256"}; // Netty's channels offer all of TLS 1.3.

    private final SSLContext context;
    private final Optional<Identity> identity;
    private final String troubleshootingHint;
    private final AtomicInteger renewals = new AtomicInteger();
    private volatile Credentials current;

    /**
     * The contexts for one certificate and one set of authorities. A renewal replaces whole contexts, because a peer
     * that resumes a session of an earlier context would not be checked against the new authorities.
     */
    private record Credentials(
            List<X509Certificate> chain,
            List<TrustAnchor> anchors,
            SSLContext jdk,
            SslContext nettyClient,
            SslContext nettyServer) {}

    /** The state of a node with a secret that outlasts each change of the secret. */
    private record Identity(String node, KeyPair keys, TrustedConnections connections) {}

    private NodeTls(Credentials initial, Optional<Identity> identity, String troubleshootingHint) {
        this.identity = identity;
        this.current = initial;
        this.troubleshootingHint = troubleshootingHint;
        this.context = new CurrentSslContext(() -> current.jdk());
    }

    private static Credentials credentials(
            PrivateKey key,
            List<X509Certificate> chain,
            List<TrustAnchor> anchors,
            PeerTrust trust,
            TlsProvider provider) {
        X509ExtendedKeyManager keys = keyManager(key, chain);
        return new Credentials(
                chain,
                List.copyOf(anchors),
                context(keys, trust),
                provider.build(SslContextBuilder.forClient()
                        .keyManager(keys)
                        .trustManager(trust)
                        .protocols(PROTOCOLS)),
                provider.build(SslContextBuilder.forServer(keys)
                        .trustManager(trust)
                        .protocols(PROTOCOLS)
                        .clientAuth(ClientAuth.REQUIRE)));
    }

    /**
     * Creates the TLS configuration from a shared secret.
     *
     * @param node the name of this node in the logs of other nodes, at most 64 characters
     * @param secret at least 16 unguessable bytes
     * @param alsoTrusted a second secret that is also trusted during a secret rotation
     */
    public static NodeTls ofSecret(String node, byte[] secret, Optional<byte[]> alsoTrusted) {
        Identity identity = new Identity(node, CertificateIssuer.generateKeyPair(), new TrustedConnections());
        Credentials initial = credentials(identity, secret, alsoTrusted, false);
        identity.connections().trustOnly(initial.anchors());
        return new NodeTls(initial, Optional.of(identity), "is CLUSTER_SECRET the same on all nodes?");
    }

    private static Credentials credentials(
            Identity identity, byte[] secret, Optional<byte[]> alsoTrusted, boolean provesBoth) {
        ClusterCa authority = ClusterCa.of(secret);
        List<X509Certificate> chain = new ArrayList<>(List.of(authority.issue(identity.node(), identity.keys())));
        List<TrustAnchor> anchors = new ArrayList<>(List.of(authority.trustAnchor()));
        alsoTrusted.map(ClusterCa::of).ifPresent(other -> {
            anchors.add(other.trustAnchor());
            if (provesBoth) {
                chain.add(other.crossSign(authority));
            }
        });
        PeerTrust trust = new PeerTrust(Set.copyOf(anchors), InstantSource.system(), identity.connections()::addProof);
        return credentials(identity.keys().getPrivate(), List.copyOf(chain), anchors, trust, TlsProvider.fastest());
    }

    /**
     * Creates the TLS configuration from certificate files.
     *
     * @param certificate this node's certificate in PEM format, followed by any intermediate certificates
     * @param key the unencrypted private key in PEM format
     * @param authorities the CA certificates in PEM format; any holder of a certificate from one of them is trusted as
     *     a node
     * @throws IOException if a file cannot be read or the files do not match; the message names the file
     */
    public static NodeTls ofFiles(Path certificate, Path key, Path authorities) throws IOException {
        List<X509Certificate> chain = PemFiles.readCertificates(certificate);
        PrivateKey privateKey = PemFiles.readPrivateKey(key);
        if (!keyMatchesCertificate(privateKey, chain.get(0))) {
            throw new IOException(key + " is not the key of the first certificate in " + certificate);
        }
        List<TrustAnchor> anchors = PemFiles.readCertificates(authorities).stream()
                .map(trusted -> new TrustAnchor(trusted, null))
                .toList();
        PeerTrust trust = new PeerTrust(Set.copyOf(anchors));
        try {
            trust.checkClientTrusted(chain.toArray(new X509Certificate[0]), "");
        } catch (GeneralSecurityException e) {
            throw new IOException(certificate + " would be refused by the other nodes: " + e.getMessage(), e);
        }
        return new NodeTls(
                credentials(privateKey, chain, anchors, trust, TlsProvider.JDK), // The peers' keys may be of any type.
                Optional.empty(),
                "is CLUSTER_TLS_CA the same on all nodes, and has it issued their certificates?");
    }

    private static boolean keyMatchesCertificate(PrivateKey key, X509Certificate certificate) {
        try {
            String algorithm = "EC".equals(key.getAlgorithm()) ? "SHA256withECDSA" : "SHA256with" + key.getAlgorithm();
            if ("EdDSA".equals(key.getAlgorithm())) {
                algorithm = "EdDSA";
            }
            Signature signature = Signature.getInstance(algorithm);
            byte[] message = {1, 2, 3};
            signature.initSign(key);
            signature.update(message);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(message);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static X509ExtendedKeyManager keyManager(PrivateKey key, List<X509Certificate> chain) {
        char[] noPassword = new char[0];
        try {
            // The store exists only in memory. PKCS #12 would hash the empty password 20,000 times.
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry("node", key, noPassword, chain.toArray(new X509Certificate[0]));
            KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
            factory.init(store, noPassword);
            return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this JVM cannot use the node's key", e);
        }
    }

    private static SSLContext context(X509ExtendedKeyManager keys, PeerTrust trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support TLS 1.3", e);
        }
    }

    /**
     * Returns the context, for clients that create their own {@link SSLEngine}. Use it together with
     * {@link #parameters}. The context follows each renewal.
     */
    public SSLContext context() {
        return context;
    }

    /** Returns a new copy of the parameters that must be set on every engine created from {@link #context}. */
    public SSLParameters parameters() {
        SSLParameters parameters = new SSLParameters(CIPHERS, PROTOCOLS);
        parameters.setNeedClientAuth(true);
        return parameters;
    }

    /** Returns the context for outbound Netty channels. */
    public SslContext nettyClient() {
        return current.nettyClient();
    }

    /** Returns the context for inbound Netty channels. The peer must present a certificate. */
    public SslContext nettyServer() {
        return current.nettyServer();
    }

    /** Creates the JDK's engine for an inbound connection. The peer must present a certificate. */
    public SSLEngine newServerEngine() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(parameters());
        return engine;
    }

    /** Returns this node's certificate, followed by the issuers that the node presents with it. */
    public List<X509Certificate> chain() {
        return current.chain();
    }

    /** Returns the trusted authorities in file order. An authority that derives from a secret has no certificate. */
    public List<X509Certificate> authorities() {
        return current.anchors().stream()
                .map(TrustAnchor::getTrustedCert)
                .filter(Objects::nonNull)
                .toList();
    }

    /**
     * Uses the certificate and the authorities of {@code renewed} for all later handshakes. Open connections continue.
     */
    public void replaceWith(NodeTls renewed) {
        current = renewed.current;
        renewals.incrementAndGet();
    }

    /**
     * Replaces the secrets of {@link #ofSecret}. Closes the {@linkplain #track tracked} connections of each peer that
     * has proven neither of them in any handshake. Calls must not overlap.
     *
     * @param provesBoth whether this node is also accepted by peers that have only {@code alsoTrusted}
     */
    public void useSecrets(byte[] secret, Optional<byte[]> alsoTrusted, boolean provesBoth) {
        Identity own = identity.orElseThrow(() -> new IllegalStateException("the certificates come from files"));
        Credentials next = credentials(own, secret, alsoTrusted, provesBoth);
        // Handshakes with either set of credentials may complete while the credentials are replaced.
        own.connections()
                .trustOnly(Stream.concat(current.anchors().stream(), next.anchors().stream())
                        .toList());
        current = next;
        own.connections().trustOnly(next.anchors());
        renewals.incrementAndGet();
    }

    /**
     * Tracks a connection whose handshake has completed. Does nothing if the certificates come from files.
     *
     * @param close runs on any thread if the peer's secret is no longer trusted, and must not block
     * @return the action that the caller must run when the connection has closed
     */
    public Runnable track(SSLSession session, Runnable close) {
        if (identity.isPresent()) {
            try {
                return identity.get().connections().add(session.getPeerCertificates()[0].getPublicKey(), close);
            } catch (SSLPeerUnverifiedException e) {
                close.run();
            }
        }
        return () -> {};
    }

    /** Tracks a channel from the end of its handshake until it closes, and returns {@code handler}. */
    @SuppressWarnings("FutureReturnValueIgnored") // The methods return the future that they were called on.
    public SslHandler track(Channel channel, SslHandler handler) {
        handler.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                Runnable untrack = track(handler.engine().getSession(), channel::close);
                channel.closeFuture().addListener(_ -> untrack.run());
            }
        });
        return handler;
    }

    /** Counts the changes of the credentials. An older connection does not prove that a new one would succeed. */
    public int renewals() {
        return renewals.get();
    }

    /**
     * Explains a connection failure and suggests what to check. In the text, "it" refers to the peer.
     *
     * @param failure an exception from an {@link SSLEngine}, or one that has such an exception as a cause
     * @return the explanation, or empty if the failure is unrelated to TLS
     */
    public Optional<String> explain(Throwable failure) {
        SSLException tls = null;
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof PeerTrust.RejectedCertificateException refused) {
                return Optional.of(refused.getMessage() + ": " + troubleshootingHint);
            }
            if (cause instanceof SSLException found) {
                tls = found;
            }
        }
        return Optional.ofNullable(tls).map(this::explain);
    }

    /** Names every likely cause, because only the message tells them apart and each JDK words it differently. */
    private String explain(SSLException failure) {
        if (failure instanceof SslHandshakeTimeoutException) {
            return "the TLS handshake timed out";
        }
        if (failure instanceof NotSslRecordException) {
            return "it does not use TLS: it is not a Shared DB node, or has CLUSTER_TLS=off";
        }
        return "TLS failed (" + failure.getMessage() + "), probably because it rejects this node's certificate, has no"
                + " certificate or has CLUSTER_TLS=off: " + troubleshootingHint;
    }

    /** Explains a handshake that the peer abandoned. The peer has sent no alert that would tell the cause. */
    public String explainClosedHandshake() {
        return "it closed the connection during the TLS handshake, because it timed out or because it rejects this"
                + " node's certificate; its own log has the reason";
    }

    /** Returns a description that contains no key material. */
    @Override
    public String toString() {
        return "NodeTls[until " + chain().get(0).getNotAfter().toInstant() + "]";
    }
}

package io.shareddb.log.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeTlsTest {
    @TempDir
    Path directory;

    private static byte[] bytes(String secret) {
        return secret.getBytes(StandardCharsets.UTF_8);
    }

    private static NodeTls node(String name, String secret) {
        return NodeTls.ofSecret(name, bytes(secret), Optional.empty());
    }

    private static NodeTls node(String name, String secret, String previous) {
        return NodeTls.ofSecret(name, bytes(secret), Optional.of(bytes(previous)));
    }

    /** The result of a handshake: the failure of each side, if any. */
    private record Outcome(Optional<Exception> client, Optional<Exception> server) {
        boolean succeeded() {
            return client.isEmpty() && server.isEmpty();
        }
    }

    private static Outcome connect(NodeTls client, NodeTls server) {
        return connect(jdkClient(client), server.newServerEngine());
    }

    private static SSLEngine jdkClient(NodeTls tls) {
        SSLEngine engine = tls.context().createSSLEngine();
        engine.setUseClientMode(true);
        engine.setSSLParameters(tls.parameters());
        return engine;
    }

    private static SSLEngine nettyClient(NodeTls tls) {
        return tls.nettyClient().newEngine(ByteBufAllocator.DEFAULT);
    }

    private static SSLEngine nettyServer(NodeTls tls) {
        return tls.nettyServer().newEngine(ByteBufAllocator.DEFAULT);
    }

    /** One side of a handshake, with its pending output and its failure. */
    private static final class Side {
        final SSLEngine engine;
        final ByteBuffer out = ByteBuffer.allocate(1 << 16);
        Optional<Exception> failure = Optional.empty();

        Side(SSLEngine engine) {
            this.engine = engine;
        }

        /** Advances the handshake and returns whether it made progress. */
        boolean step(ByteBuffer in) {
            try {
                for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                    task.run();
                }
                int before = out.position();
                boolean read = false;
                if (in.position() > 0) {
                    in.flip();
                    int length = in.remaining();
                    try {
                        engine.unwrap(in, ByteBuffer.allocate(1 << 16));
                    } finally {
                        read = in.remaining() < length;
                        in.compact();
                    }
                }
                engine.wrap(
                        ByteBuffer.allocate(0), out); // BoringSSL reports a failure only in the call after the alert.
                return read || out.position() > before || engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK;
            } catch (SSLException e) {
                if (failure.isEmpty()) {
                    failure = Optional.of(e);
                }
                return true;
            }
        }
    }

    private static Outcome connect(SSLEngine clientEngine, SSLEngine serverEngine) {
        Side client = new Side(clientEngine);
        Side server = new Side(serverEngine);
        try {
            clientEngine.beginHandshake();
            serverEngine.beginHandshake();
        } catch (SSLException e) {
            throw new AssertionError(e);
        }
        for (int i = 0; i < 200; i++) {
            boolean progressed = client.step(server.out);
            progressed |= server.step(client.out);
            if (!progressed) {
                break;
            }
        }
        return new Outcome(client.failure, server.failure);
    }

    @Test
    void slowHandshakeIsNotBlamedOnTheSecret() {
        NodeTls local = node("n1", "the secret");
        assertThat(local.explain(new SslHandshakeTimeoutException("late"))).contains("the TLS handshake timed out");
        assertThat(local.explainClosedHandshake()).doesNotContain("CLUSTER_SECRET");
    }

    @Test
    void nodesWithSameSecretConnect() throws Exception {
        NodeTls one = node("n1", "the secret");
        NodeTls two = node("n2", "the secret");
        SSLEngine client = jdkClient(two);
        SSLEngine server = one.newServerEngine();
        assertThat(connect(client, server).succeeded()).isTrue();
        assertThat(client.getSession().getProtocol()).isEqualTo("TLSv1.3");
        assertThat(client.getSession().getCipherSuite()).isEqualTo("TLS_AES_128_GCM_SHA256");
        assertThat(server.getSession().getPeerPrincipal().getName()).isEqualTo("CN=n2");
        assertThat(client.getSession().getPeerPrincipal().getName()).isEqualTo("CN=n1");
    }

    @Test
    void wrongSecretIsRejectedAndBothSidesExplainWhy() {
        NodeTls local = node("n1", "the secret");
        NodeTls stranger = node("n2", "a guess");
        Outcome outcome = connect(stranger, local);
        assertThat(stranger.explain(outcome.client().orElseThrow()).orElseThrow())
                .startsWith("its certificate (CN=n1 of CN=shareddb authority ")
                .contains("is not signed by CN=shareddb authority ")
                .endsWith("is CLUSTER_SECRET the same on all nodes?");
        assertThat(local.explain(outcome.server().orElseThrow()).orElseThrow())
                .contains("it rejects this node's certificate")
                .endsWith("is CLUSTER_SECRET the same on all nodes?");
    }

    @Test
    void nativeTlsConnectsToItselfAndToTheJdk() {
        NodeTls one = node("n1", "the secret");
        NodeTls two = node("n2", "the secret");

        assertThat(connect(nettyClient(two), nettyServer(one)).succeeded()).isTrue();
        assertThat(connect(jdkClient(two), nettyServer(one)).succeeded()).isTrue();
        assertThat(connect(nettyClient(two), one.newServerEngine()).succeeded()).isTrue();
    }

    @Test
    void nativeTlsRejectsWrongSecretAfterAcceptingAnotherNode() {
        NodeTls local = node("n1", "the secret");
        assertThat(connect(nettyClient(node("n2", "the secret")), nettyServer(local))
                        .succeeded())
                .isTrue();
        NodeTls stranger = node("n2", "a guess", "the secret"); // It trusts the local node, but is not trusted.

        Outcome outcome = connect(nettyClient(stranger), nettyServer(local));

        assertThat(local.explain(outcome.server().orElseThrow()).orElseThrow())
                .startsWith("its certificate (CN=n2 of CN=shareddb authority ");
        assertThat(stranger.explain(outcome.client().orElseThrow()).orElseThrow())
                .contains("it rejects this node's certificate");
    }

    @Test
    void caDependsOnlyOnTheSecret() {
        ClusterCa one = ClusterCa.of(bytes("the secret"));
        ClusterCa two = ClusterCa.of(bytes("the secret"));
        ClusterCa other = ClusterCa.of(bytes("The secret"));
        assertThat(one.trustAnchor().getCAPublicKey())
                .isEqualTo(two.trustAnchor().getCAPublicKey())
                .isNotEqualTo(other.trustAnchor().getCAPublicKey());
        assertThat(one.trustAnchor().getCAName())
                .isEqualTo("CN=shareddb authority f8e00c67") // Nodes of different versions must derive the same name.
                .isNotEqualTo(other.trustAnchor().getCAName());
    }

    @Test
    void nodesInAdjacentSecretRotationStepsConnect() {
        List<NodeTls> before = List.of(node("a", "old"));
        List<NodeTls> first = List.of(node("b", "old", "new"));
        List<NodeTls> second = List.of(node("c", "new", "old"));
        List<NodeTls> third = List.of(node("d", "new"));
        for (List<List<NodeTls>> adjacentSteps :
                List.of(List.of(before, first), List.of(first, second), List.of(second, third))) {
            List<NodeTls> nodes = new ArrayList<>();
            adjacentSteps.forEach(nodes::addAll);
            for (NodeTls client : nodes) {
                for (NodeTls server : nodes) {
                    assertThat(connect(client, server).succeeded()).isTrue();
                }
            }
        }
        assertThat(connect(before.get(0), third.get(0)).succeeded()).isFalse();
        assertThat(connect(before.get(0), second.get(0)).succeeded()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientWithoutCertificateIsRejected(boolean nativeTls) throws Exception {
        NodeTls local = node("n1", "the secret");
        SSLContext anonymous = SSLContext.getInstance("TLSv1.3");
        anonymous.init(null, new javax.net.ssl.TrustManager[] {new TrustAllManager()}, null);
        SSLEngine client = anonymous.createSSLEngine("127.0.0.1", 1);
        client.setUseClientMode(true);
        Outcome outcome = connect(client, nativeTls ? nettyServer(local) : local.newServerEngine());

        assertThat(local.explain(outcome.server().orElseThrow()).orElseThrow()).contains("has no certificate");
    }

    @Test
    void nodeCertificateCannotActAsCa() throws Exception {
        // n2 uses its own key to issue a certificate to a client that does not know the secret.
        ClusterCa authority = ClusterCa.of(bytes("the secret"));
        KeyPair nodeKeys = CertificateIssuer.generateKeyPair();
        X509Certificate node = authority.issue("n2", nodeKeys);
        KeyPair strangerKeys = CertificateIssuer.generateKeyPair();
        X509Certificate stranger = CertificateIssuer.issue(
                node.getSubjectX500Principal(),
                nodeKeys.getPrivate(),
                strangerKeys.getPublic(),
                new CertificateIssuer.Content(
                        "n3", List.of(), Instant.EPOCH, Instant.now().plusSeconds(1_000)));
        PeerTrust trust = new PeerTrust(Set.of(authority.trustAnchor()));
        trust.checkClientTrusted(new X509Certificate[] {node}, "");
        assertThatThrownBy(() -> trust.checkClientTrusted(new X509Certificate[] {stranger, node}, ""))
                .isInstanceOf(PeerTrust.RejectedCertificateException.class);
    }

    @Test
    void olderVersionsOfTlsAreRefused() throws Exception {
        NodeTls local = node("n1", "the secret");
        SSLEngine client = jdkClient(node("n2", "the secret"));
        SSLParameters older = new SSLParameters();
        older.setProtocols(new String[] {"TLSv1.2"});
        older.setCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"});
        client.setSSLParameters(older);
        Outcome outcome = connect(client, local.newServerEngine());
        assertThat(local.explain(outcome.server().orElseThrow()).orElseThrow()).startsWith("TLS failed");
    }

    @Test
    void plainTextIsReportedAsMissingTls() {
        NodeTls local = node("n1", "the secret");
        for (String text : List.of("GET /v1/node HTTP/1.1\r\n\r\n", "SDBL and so on and so forth")) {
            SSLEngine server = local.newServerEngine();
            ByteBuffer in = ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
            SSLException failure = org.junit.jupiter.api.Assertions.assertThrows(
                    SSLException.class, () -> server.unwrap(in, ByteBuffer.allocate(1 << 16)));
            assertThat(local.explain(failure))
                    .hasValueSatisfying(reason -> assertThat(reason).contains("CLUSTER_TLS=off"));
        }
        assertThat(local.explain(new IOException("Connection reset"))).isEmpty();
    }

    @Test
    void externallyIssuedCertificatesAreAccepted() throws Exception {
        TestAuthority authority = new TestAuthority("Example CA", directory);
        NodeTls one = authority.node("db1", Duration.ofDays(10));
        NodeTls two = authority.node("db2", Duration.ofDays(10));
        assertThat(connect(one, two).succeeded()).isTrue();
        NodeTls stranger = new TestAuthority("Other CA", directory).node("db3", Duration.ofDays(10));
        Outcome outcome = connect(stranger, one);
        assertThat(stranger.explain(outcome.client().orElseThrow()).orElseThrow())
                .contains("CLUSTER_TLS_CA");
        assertThat(connect(node("db4", "the secret"), one).succeeded()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"EC, 521", "Ed25519, 255", "RSA, 2048"})
    @Tag(Tags.SLOW)
    void externallyIssuedKeysOfDifferentTypesConnect(String algorithm, int bits) throws Exception {
        TestAuthority authority = new TestAuthority("Example CA", directory);
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        TestAuthority.Files files = authority.files("db1", Duration.ofDays(10), generator.generateKeyPair());
        NodeTls one = NodeTls.ofFiles(files.certificate(), files.key(), files.authority());
        NodeTls two = authority.node("db2", Duration.ofDays(10));

        assertThat(connect(nettyClient(one), nettyServer(two)).succeeded()).isTrue();
        assertThat(connect(nettyClient(two), nettyServer(one)).succeeded()).isTrue();
    }

    @Test
    void expiredCertificateIsRejectedLocallyAndByPeers() throws Exception {
        TestAuthority authority = new TestAuthority("Example CA", directory);
        TestAuthority.Files expired = authority.files("db2", Duration.ofDays(-1));
        PeerTrust peerTrust = new PeerTrust(Set.of(
                new TrustAnchor(PemFiles.readCertificates(expired.authority()).get(0), null)));
        X509Certificate[] chain =
                PemFiles.readCertificates(expired.certificate()).toArray(new X509Certificate[0]);
        assertThatThrownBy(() -> peerTrust.checkServerTrusted(chain, ""))
                .hasMessageContaining("its certificate (CN=db2 of CN=Example CA) expired at");
        assertThatThrownBy(() -> authority.node("db1", Duration.ofDays(-1)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("would be refused by the other nodes")
                .hasMessageContaining("expired at");
    }

    @Test
    void renewalReachesEveryKindOfConnection() throws Exception {
        TestAuthority next = new TestAuthority("New CA", directory);
        NodeTls local = new TestAuthority("Old CA", directory).node("db1", Duration.ofDays(10));
        NodeTls peer = next.node("db2", Duration.ofDays(10));
        SSLContext kept = local.context(); // An HTTP client keeps its context.

        local.replaceWith(next.node("db1", Duration.ofDays(10)));

        assertThat(connect(resumingClient(kept), peer.newServerEngine()).succeeded())
                .isTrue();
        assertThat(connect(peer, local).succeeded()).isTrue();
        assertThat(connect(nettyClient(local), nettyServer(peer)).succeeded()).isTrue();
        assertThat(connect(nettyClient(peer), nettyServer(local)).succeeded()).isTrue();
    }

    @Test
    void peerOfARemovedAuthorityCannotResumeItsSession() throws Exception {
        TestAuthority old = new TestAuthority("Old CA", directory);
        NodeTls local = old.node("db1", Duration.ofDays(10));
        SSLContext peer = old.node("db2", Duration.ofDays(10)).context();
        assertThat(connect(resumingClient(peer), local.newServerEngine()).succeeded())
                .isTrue();

        local.replaceWith(new TestAuthority("New CA", directory).node("db1", Duration.ofDays(10)));

        assertThat(connect(resumingClient(peer), local.newServerEngine()).succeeded())
                .isFalse();
    }

    /** Returns a client that names its server, which lets it resume a session. */
    private static SSLEngine resumingClient(SSLContext context) {
        SSLEngine engine = context.createSSLEngine("db1", 7071);
        engine.setUseClientMode(true);
        return engine;
    }

    @Test
    void errorNamesMismatchedFiles() throws Exception {
        TestAuthority authority = new TestAuthority("Example CA", directory);
        TestAuthority.Files db1 = authority.files("db1", Duration.ofDays(10));
        TestAuthority.Files db2 = authority.files("db2", Duration.ofDays(10));
        assertThatThrownBy(() -> NodeTls.ofFiles(db1.certificate(), db2.key(), db1.authority()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(db2.key() + " is not the key of the first certificate in " + db1.certificate());
        TestAuthority.Files other = new TestAuthority("Other CA", directory).files("db3", Duration.ofDays(10));
        assertThatThrownBy(() -> NodeTls.ofFiles(db1.certificate(), db1.key(), other.authority()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("is not signed by CN=Other CA");
    }

    @Test
    void missingOrNotYetValidCertificateIsRejected() {
        KeyPair keys = CertificateIssuer.generateKeyPair();
        Instant start = Instant.parse("2999-01-01T00:00:00Z");
        X509Certificate early = CertificateIssuer.selfSigned(
                keys, new CertificateIssuer.Content("n1", List.of(), start, start.plusSeconds(1)));
        PeerTrust trust =
                new PeerTrust(Set.of(new TrustAnchor(early.getIssuerX500Principal(), keys.getPublic(), null)));

        assertThatThrownBy(() -> trust.checkClientTrusted(new X509Certificate[0], ""))
                .hasMessage("it has no certificate");
        assertThatThrownBy(() -> trust.checkServerTrusted(new X509Certificate[] {early}, ""))
                .hasMessageEndingWith("is not valid before " + start);
    }

    @Test
    void acceptedCertificateIsRejectedOnceItExpires() throws Exception {
        KeyPair keys = CertificateIssuer.generateKeyPair();
        Instant end = Instant.parse("2040-01-01T00:00:00Z");
        X509Certificate[] chain = {
            CertificateIssuer.selfSigned(keys, new CertificateIssuer.Content("n1", List.of(), Instant.EPOCH, end))
        };
        AtomicLong seconds = new AtomicLong(-1);
        PeerTrust trust = new PeerTrust(
                Set.of(new TrustAnchor(chain[0].getIssuerX500Principal(), keys.getPublic(), null)),
                () -> end.plusSeconds(seconds.get()));
        trust.checkClientTrusted(chain, "");

        seconds.set(1);

        assertThatThrownBy(() -> trust.checkClientTrusted(chain, "")).hasMessageEndingWith("expired at " + end);
    }

    /** A trust manager that accepts every certificate. */
    private static final class TrustAllManager extends javax.net.ssl.X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}

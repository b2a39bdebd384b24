package io.shareddb.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerCertificateTest {
    @TempDir
    Path directory;

    private CertificateFiles files(String name) {
        return new CertificateFiles(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
    }

    @Test
    void generatesSelfSignedCertificateOnceWithOwnerOnlyKey() throws Exception {
        CertificateFiles files = files("own");
        ServerCertificate selfSigned = ServerCertificate.selfSigned(files, "node", List.of("localhost", "127.0.0.1"));
        assertThat(selfSigned.context().isServer()).isTrue();
        X509Certificate first = files.read().certificate();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(files.key())))
                .isEqualTo("rw-------");
        assertThat(first.getSubjectAlternativeNames()).hasSize(2);
        ServerCertificate.selfSigned(files, "node", List.of("localhost"));
        assertThat(files.read().certificate()).isEqualTo(first);
        Files.delete(files.certificate());
        ServerCertificate.selfSigned(files, "node", List.of("localhost"));
        assertThat(files.read().certificate()).isNotEqualTo(first);
    }

    @Test
    void rejectsMismatchedOrMissingFiles() throws Exception {
        files("a").generate("a", List.of());
        files("b").generate("b", List.of());
        CertificateFiles mismatched =
                new CertificateFiles(files("a").certificate(), files("b").key());
        assertThatThrownBy(() -> ServerCertificate.fromFiles(mismatched))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("b.key is not the private key of the certificate in");
        assertThatThrownBy(() -> ServerCertificate.fromFiles(files("missing"))).isInstanceOf(IOException.class);
    }

    @Test
    void reloadsChangedFilesAndIgnoresInvalidOnes() throws Exception {
        CertificateFiles files = files("own");
        files.generate("first", List.of());
        X509Certificate first = files.read().certificate();
        ServerCertificate certificate = ServerCertificate.fromFiles(files);
        assertThat(presentedCertificate(certificate)).isEqualTo(first);
        Files.writeString(files.certificate(), "nonsense");
        assertThatThrownBy(() -> certificate.reload(Instant.now())).isInstanceOf(IOException.class);
        assertThat(presentedCertificate(certificate)).isEqualTo(first);
        files.generate("second", List.of());
        certificate.reload(Instant.now());
        assertThat(presentedCertificate(certificate).getSubjectX500Principal().getName())
                .isEqualTo("CN=second");
    }

    /** Performs a handshake and returns the certificate that the client receives. */
    private static X509Certificate presentedCertificate(ServerCertificate certificate) throws Exception {
        ByteBufAllocator alloc = UnpooledByteBufAllocator.DEFAULT;
        SSLEngine server = certificate.context().newEngine(alloc);
        SSLEngine client = SslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm("")
                .build()
                .newEngine(alloc);
        handshake(client, server);
        return (X509Certificate) client.getSession().getPeerCertificates()[0];
    }

    private static void handshake(SSLEngine client, SSLEngine server) throws Exception {
        ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
        ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
        ByteBuffer applicationData = ByteBuffer.allocate(1 << 16);
        client.beginHandshake();
        for (int i = 0; i < 100; i++) {
            step(client, toServer, toClient, applicationData);
            step(server, toClient, toServer, applicationData);
            if (client.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING && toClient.position() == 0) {
                return;
            }
        }
        throw new AssertionError("the handshake did not finish");
    }

    private static void step(SSLEngine engine, ByteBuffer out, ByteBuffer in, ByteBuffer applicationData)
            throws Exception {
        Runnable task;
        switch (engine.getHandshakeStatus()) {
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            case NEED_TASK -> {
                while ((task = engine.getDelegatedTask()) != null) {
                    task.run();
                }
            }
            default -> {
                in.flip();
                SSLEngineResult result = engine.unwrap(in, applicationData);
                assertThat(result.getStatus()).isNotEqualTo(SSLEngineResult.Status.CLOSED);
                in.compact();
            }
        }
    }
}

package io.shareddb.launcher.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.http.HttpServer;
import io.shareddb.node.tls.CertificateFiles;
import io.shareddb.node.tls.ServerCertificate;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrustedCertificatesTest {
    @TempDir
    Path directory;

    @Test
    void trustsTheCertificateThatTheManagementApiPresents() throws Exception {
        CertificateFiles files = new CertificateFiles(directory.resolve("own.crt"), directory.resolve("own.key"));
        InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        ServerCertificate certificate = ServerCertificate.selfSigned(files, "node", List.of("localhost", "127.0.0.1"));
        try (HttpServer server = HttpServer.start(bind, certificate.jdkContext(), exchange -> {
            assertThat(exchange.isSecure()).isTrue();
            exchange.setStatusCode(204);
        })) {
            HttpClient client = HttpClient.newBuilder()
                    .sslContext(TrustedCertificates.read(files.certificate()))
                    .build();
            URI uri = URI.create("https://localhost:" + server.address().getPort() + "/");
            assertThat(client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(204);
        }
    }

    @Test
    void refusesAnotherCertificateForTheSameHost() throws Exception {
        CertificateFiles trusted = new CertificateFiles(directory.resolve("own.crt"), directory.resolve("own.key"));
        CertificateFiles other = new CertificateFiles(directory.resolve("other.crt"), directory.resolve("other.key"));
        ServerCertificate.selfSigned(trusted, "node", List.of("127.0.0.1"));
        InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        ServerCertificate forged = ServerCertificate.selfSigned(other, "node", List.of("127.0.0.1"));
        try (HttpServer server = HttpServer.start(bind, forged.jdkContext(), exchange -> {})) {
            HttpClient client = HttpClient.newBuilder()
                    .sslContext(TrustedCertificates.read(trusted.certificate()))
                    .build();
            URI uri = URI.create("https://127.0.0.1:" + server.address().getPort() + "/");

            assertThatThrownBy(() ->
                            client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding()))
                    .isInstanceOf(SSLException.class);
        }
    }
}

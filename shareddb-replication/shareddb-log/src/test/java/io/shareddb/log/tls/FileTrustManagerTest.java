package io.shareddb.log.tls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileTrustManagerTest {
    private static final String TYPE = "UNKNOWN"; // TLS 1.3 has no type of key exchange.

    private static X509Certificate[] server(TestAuthority authority) throws Exception {
        return authority.node("server", Duration.ofDays(1)).chain().toArray(new X509Certificate[0]);
    }

    @Test
    void followsTheFileWhileItIsValid(@TempDir Path directory) throws Exception {
        TestAuthority old = new TestAuthority("Old CA", directory);
        TestAuthority next = new TestAuthority("New CA", directory);
        Path file = Files.writeString(directory.resolve("ca.pem"), old.pem());
        FileTrustManager trust = new FileTrustManager(file);

        Files.writeString(file, next.pem().substring(0, 100));
        trust.checkServerTrusted(server(old), TYPE);

        Files.writeString(file, next.pem());
        trust.checkServerTrusted(server(next), TYPE);
        assertThatThrownBy(() -> trust.checkServerTrusted(server(old), TYPE)).isInstanceOf(CertificateException.class);
    }
}

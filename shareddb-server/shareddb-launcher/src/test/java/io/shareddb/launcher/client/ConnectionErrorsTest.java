package io.shareddb.launcher.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

/** Tests the error descriptions with the exception chains that the JDK's HTTP client throws. */
class ConnectionErrorsTest {
    private static String describe(IOException failure, Exception cause) {
        failure.initCause(cause);
        return ConnectionErrors.describe(new NodeAddress("https://db1:8008", ""), ApiRequest.get("/"), failure);
    }

    @Test
    void unknownHostIsNotReportedAsARefusedConnection() {
        assertThat(describe(new ConnectException(), new UnresolvedAddressException()))
                .isEqualTo("cannot connect to https://db1:8008: the host name db1 is unknown.");
    }

    @Test
    void untrustedCertificateErrorSuggestsARemedy() {
        assertThat(describe(new SSLHandshakeException("PKIX path building failed"), new CertificateException()))
                .contains("self-signed", "--ca FILE")
                .doesNotContain("PKIX");
    }
}

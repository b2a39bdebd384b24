package io.shareddb.launcher.client;

import io.shareddb.log.tls.PemFiles;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Trusts the certificates of a PEM file. A certificate authority is trusted for the host names that it certifies. A
 * node's own certificate is trusted for any host name, because a node cannot know every name under which clients reach
 * it. Immutable.
 */
public final class TrustedCertificates extends X509ExtendedTrustManager {
    private final Collection<? extends Certificate> certificates;
    private final X509ExtendedTrustManager delegate;

    private TrustedCertificates(Collection<? extends Certificate> certificates, X509ExtendedTrustManager delegate) {
        this.certificates = certificates;
        this.delegate = delegate;
    }

    /**
     * Returns a TLS context that trusts the certificates in {@code file}.
     *
     * @throws IOException if the file cannot be read or contains no certificate
     */
    public static SSLContext read(Path file) throws IOException {
        try {
            var certificates = PemFiles.readCertificates(file);
            X509ExtendedTrustManager delegate = Arrays.stream(PemFiles.trustManagers(file))
                    .filter(X509ExtendedTrustManager.class::isInstance)
                    .map(X509ExtendedTrustManager.class::cast)
                    .findFirst()
                    .orElseThrow();
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new TrustedCertificates(certificates, delegate)}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " holds unusable certificates", e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        if (!certificates.contains(chain[0])) {
            delegate.checkServerTrusted(chain, type, engine);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        if (!certificates.contains(chain[0])) {
            delegate.checkServerTrusted(chain, type, socket);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        // No host name is checked here, so a node's own certificate needs no special case.
        delegate.checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        throw new CertificateException("this trust manager verifies only servers");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw new CertificateException("this trust manager verifies only servers");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("this trust manager verifies only servers");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }
}

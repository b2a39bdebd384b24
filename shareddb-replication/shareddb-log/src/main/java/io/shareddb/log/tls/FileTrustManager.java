package io.shareddb.log.tls;

import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trusts the servers that the authorities in a PEM file have certified. Each handshake reads the file, so this class
 * suits only clients that may block. While the file is invalid, the previous authorities remain. Thread-safe.
 */
public final class FileTrustManager implements X509TrustManager {
    private static final Logger log = LoggerFactory.getLogger(FileTrustManager.class);

    private final Path file;
    private volatile X509TrustManager delegate;

    /**
     * Reads the file for the first time.
     *
     * @throws IOException if the file cannot be read or contains no certificate; the message names the file
     */
    public FileTrustManager(Path file) throws IOException, GeneralSecurityException {
        this.file = file;
        this.delegate = read(file);
    }

    private static X509TrustManager read(Path file) throws IOException, GeneralSecurityException {
        return (X509TrustManager) PemFiles.trustManagers(file)[0];
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        try {
            delegate = read(file);
        } catch (IOException | GeneralSecurityException e) {
            log.debug("keeping the previous authorities of {}: {}", file, FailureText.of(e));
        }
        delegate.checkServerTrusted(chain, type);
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

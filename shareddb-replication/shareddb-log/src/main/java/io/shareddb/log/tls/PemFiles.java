package io.shareddb.log.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/** Reads keys and certificates from PEM files. Stateless. */
public final class PemFiles {
    private static final Pattern CERTIFICATE_START = Pattern.compile("(?m)^-----BEGIN CERTIFICATE-----");

    private PemFiles() {}

    /**
     * Reads all certificates of a file, in file order.
     *
     * @throws IOException if the file cannot be read or lacks a valid certificate; the message names the file
     */
    public static List<X509Certificate> readCertificates(Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        try (InputStream in = new ByteArrayInputStream(content)) {
            List<X509Certificate> found = CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(X509Certificate.class::cast)
                    .toList();
            // The JDK skips a damaged certificate, so a file that is still being written would lose an authority.
            if (found.size()
                    < CERTIFICATE_START
                            .matcher(new String(content, ISO_8859_1))
                            .results()
                            .count()) {
                throw new IOException(file + " is not a certificate file: a certificate is incomplete or damaged");
            }
            if (found.isEmpty()) {
                throw new IOException(file + " holds no certificate (expected: PEM, BEGIN CERTIFICATE)");
            }
            return found;
        } catch (CertificateException e) {
            throw new IOException(file + " is not a certificate file: " + e.getMessage(), e);
        }
    }

    /**
     * Reads the first unencrypted private key of a file, in PKCS #8 or the traditional OpenSSL format.
     *
     * @throws IOException if the file cannot be read or contains no such key; the message names the file
     */
    public static PrivateKey readPrivateKey(Path file) throws IOException {
        try (Reader reader = Files.newBufferedReader(file);
                PEMParser parser = new PEMParser(reader)) {
            JcaPEMKeyConverter converter = new JcaPEMKeyConverter();
            for (Object part = parser.readObject(); part != null; part = parser.readObject()) {
                if (part instanceof PEMKeyPair pair) {
                    return converter.getKeyPair(pair).getPrivate();
                }
                if (part instanceof PrivateKeyInfo info) {
                    return converter.getPrivateKey(info);
                }
            }
            throw new IOException(file + " holds no unencrypted private key (expected: PEM, BEGIN PRIVATE KEY)");
        }
    }

    /** Returns trust managers that accept only the certificate authorities in a file. */
    public static TrustManager[] trustManagers(Path file) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (X509Certificate certificate : readCertificates(file)) {
            store.setCertificateEntry(String.valueOf(store.size()), certificate);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }
}

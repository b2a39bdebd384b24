package io.shareddb.node.tls;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.shareddb.log.tls.PemFiles;
import io.shareddb.log.tls.TlsProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS certificate that this node presents to clients, either supplied or self-signed. A {@link CertificateWatcher}
 * reloads it. Thread-safe.
 */
public final class ServerCertificate implements CertificateSource {
    private static final Logger log = LoggerFactory.getLogger(ServerCertificate.class);

    private final CertificateFiles files;
    private final Loader loader;
    private final CurrentKeyManager keyManager;
    private final SslContext context;
    private final SSLContext jdkContext;
    private volatile List<LoadedCertificate> certificates;

    @FunctionalInterface
    private interface Loader {
        CertificateFiles.Content load() throws IOException;
    }

    private ServerCertificate(CertificateFiles files, Loader loader) throws IOException {
        this.files = files;
        this.loader = loader;
        this.keyManager = new CurrentKeyManager(loader.load());
        this.context = serverContext(keyManager, TlsProvider.fastest());
        this.jdkContext = jdkContext(keyManager);
        this.certificates = list(keyManager.current());
    }

    /**
     * Loads a supplied certificate.
     *
     * @throws IOException if the files are missing or invalid; the message names the file
     */
    public static ServerCertificate fromFiles(CertificateFiles files) throws IOException {
        return new ServerCertificate(files, files::read);
    }

    /**
     * Loads a self-signed certificate from {@code files}, generating it first if necessary. Delete the files to get a
     * new one at the next reload.
     *
     * @param name the node's name
     * @param hosts the host names and addresses at which clients reach the node
     */
    public static ServerCertificate selfSigned(CertificateFiles files, String name, List<String> hosts)
            throws IOException {
        return new ServerCertificate(files, () -> {
            generateIfNeeded(files, name, hosts);
            return files.read();
        });
    }

    /**
     * Generates the certificate for {@link #selfSigned}, unless {@code files} already hold one that has not expired.
     */
    public static void ensureSelfSigned(CertificateFiles files, String name, List<String> hosts) throws IOException {
        generateIfNeeded(files, name, hosts);
        var _ = files.read(); // Fails if the files are invalid.
    }

    private static void generateIfNeeded(CertificateFiles files, String name, List<String> hosts) throws IOException {
        if (!files.exist()
                || isExpired(PemFiles.readCertificates(files.certificate()).get(0))) {
            files.generate(name, hosts);
            log.info("created a certificate for clients: file={} hosts={}", files.certificate(), hosts);
        }
    }

    /**
     * Returns the names for this machine's certificate: {@code advertised}, the local host name and the loopback
     * addresses.
     */
    public static List<String> hosts(String advertised) {
        Set<String> hosts = new LinkedHashSet<>();
        hosts.add(advertised);
        try {
            hosts.add(InetAddress.getLocalHost().getHostName());
        } catch (UnknownHostException e) {
            log.debug("cannot resolve the local host name: {}", e.getMessage());
        }
        hosts.addAll(List.of("localhost", "127.0.0.1", "::1"));
        return List.copyOf(hosts);
    }

    /** Creates the context of the client port, which requests no client certificates. */
    private static SslContext serverContext(KeyManager keyManager, TlsProvider provider) {
        log.debug("the client port uses TLS from {}", provider);
        // The trust manager is never used. The default one would parse all of the JDK's root certificates.
        return provider.build(SslContextBuilder.forServer(keyManager)
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .protocols("TLSv1.3", "TLSv1.2"));
    }

    private static SSLContext jdkContext(KeyManager keyManager) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {keyManager}, new TrustManager[0], null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    private static boolean isExpired(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().isBefore(Instant.now());
    }

    /** Returns the server-side TLS context that uses this certificate. */
    public SslContext context() {
        return context;
    }

    /** Returns a context with the same certificate, for servers that do not use Netty. */
    public SSLContext jdkContext() {
        return jdkContext;
    }

    @Override
    public CertificateUse use() {
        return CertificateUse.CLIENT;
    }

    @Override
    public List<Path> files() {
        return List.of(files.certificate(), files.key());
    }

    @Override
    public List<LoadedCertificate> certificates() {
        return certificates;
    }

    @Override
    public void reload(Instant now) throws IOException {
        CertificateFiles.Content next = loader.load();
        X509Certificate leaf = next.certificate();
        if (!isValid(leaf, now) && isValid(keyManager.current().certificate(), now)) {
            throw new IOException(files.certificate() + " is valid only from "
                    + leaf.getNotBefore().toInstant() + " to "
                    + leaf.getNotAfter().toInstant());
        }
        keyManager.set(next);
        certificates = list(next);
    }

    private static boolean isValid(X509Certificate certificate, Instant now) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }

    /** Clients build their own path, so they need only those of the other certificates that continue the chain. */
    private static List<LoadedCertificate> list(CertificateFiles.Content content) {
        return LoadedCertificate.ofChain(CertificateUse.CLIENT, List.of(content.certificate()), content.chain());
    }
}

package io.shareddb.node.tls;

import io.shareddb.log.tls.NodeTls;
import io.shareddb.node.config.internal.TrustConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The supplied certificate and authorities with which this node and its peers authenticate each other. Thread-safe. */
final class NodeCertificate implements CertificateSource {
    private final NodeTls tls;
    private final TrustConfig.PemFiles files;
    private volatile List<LoadedCertificate> certificates;

    /** Creates the source for {@code tls}, which must have been loaded from {@code files}. */
    NodeCertificate(NodeTls tls, TrustConfig.PemFiles files) {
        this.tls = tls;
        this.files = files;
        this.certificates = list(tls);
    }

    /** Peers validate every certificate that this node presents, except for those that they trust directly. */
    private static List<LoadedCertificate> list(NodeTls tls) {
        List<X509Certificate> validated = new ArrayList<>(tls.chain());
        validated.subList(1, validated.size()).removeAll(tls.authorities());
        return LoadedCertificate.ofChain(CertificateUse.NODE, validated, tls.authorities());
    }

    @Override
    public CertificateUse use() {
        return CertificateUse.NODE;
    }

    @Override
    public List<Path> files() {
        return List.of(files.certificate(), files.key(), files.authorities());
    }

    @Override
    public List<LoadedCertificate> certificates() {
        return certificates;
    }

    @Override
    public void reload(Instant now) throws IOException {
        tls.replaceWith(NodeTls.ofFiles(files.certificate(), files.key(), files.authorities()));
        certificates = list(tls);
    }
}

package io.shareddb.node.admin;

import io.shareddb.api.admin.settings.SettingsService.ClientAccess.Certificate;
import io.shareddb.log.tls.PemFiles;
import io.shareddb.node.config.internal.AccessConfig.TlsConfig;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the certificates in a node's files. Certificates derived from the cluster secret never expire and are omitted.
 * Stateless.
 */
final class CertificateInventory {
    private static final Logger log = LoggerFactory.getLogger(CertificateInventory.class);

    private CertificateInventory() {}

    static List<Certificate> of(NodeConfig config) {
        List<Certificate> certificates = new ArrayList<>();
        TlsConfig tls = config.access().tls();
        if (tls.mode() != TlsConfig.Mode.OFF) {
            Path file = tls.files()
                    .map(TlsConfig.Files::certificate)
                    .orElseGet(() -> new NodeLayout(config.dataDirectory()).clientCertificate());
            add(certificates, "Database clients (" + config.ports().client() + ")", file);
        }
        config.trust().files().ifPresent(files -> add(certificates, "Between nodes", files.certificate()));
        return certificates;
    }

    private static void add(List<Certificate> certificates, String name, Path file) {
        if (!Files.exists(file)) {
            return;
        }
        try {
            X509Certificate certificate = PemFiles.readCertificates(file).get(0);
            boolean selfSigned = certificate.getIssuerX500Principal().equals(certificate.getSubjectX500Principal());
            certificates.add(new Certificate(
                    name,
                    selfSigned
                            ? "Self-signed"
                            : commonName(certificate.getIssuerX500Principal().getName()),
                    certificate.getNotAfter().toInstant().toString()));
        } catch (IOException e) {
            log.warn("cannot read a certificate: {}", e.getMessage());
        }
    }

    private static String commonName(String name) {
        try {
            return new LdapName(name)
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(part -> String.valueOf(part.getValue()))
                            .findFirst()
                            .orElse(name);
        } catch (InvalidNameException e) {
            return name;
        }
    }
}

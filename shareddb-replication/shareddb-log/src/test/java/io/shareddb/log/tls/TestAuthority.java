package io.shareddb.log.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** An external CA, such as a company would run. It writes its own files and those of its nodes to one directory. */
final class TestAuthority {
    /** The TLS files of one node. */
    record Files(Path certificate, Path key, Path authority) {}

    private final KeyPair keys = CertificateIssuer.generateKeyPair();
    private final X509Certificate certificate;
    private final Path directory;

    TestAuthority(String name, Path directory) throws Exception {
        this.directory = directory;
        X500Name subject = new X500Name("CN=" + name);
        var builder = new JcaX509v3CertificateBuilder(
                subject,
                BigInteger.ONE,
                Date.from(Instant.EPOCH),
                Date.from(Instant.now().plus(Duration.ofDays(100))),
                subject,
                keys.getPublic());
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        certificate = new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    }

    /** Issues a certificate that is valid for {@code validity} from now, and writes the node's files. */
    Files files(String node, Duration validity) throws Exception {
        return files(node, validity, CertificateIssuer.generateKeyPair());
    }

    Files files(String node, Duration validity, KeyPair nodeKeys) throws Exception {
        X509Certificate issued = CertificateIssuer.issue(
                certificate.getSubjectX500Principal(),
                keys.getPrivate(),
                nodeKeys.getPublic(),
                new CertificateIssuer.Content(
                        node, List.of(), Instant.EPOCH, Instant.now().plus(validity)));
        return new Files(
                write(node + ".crt", "CERTIFICATE", issued.getEncoded()),
                write(node + ".key", "PRIVATE KEY", nodeKeys.getPrivate().getEncoded()),
                write(
                        certificate.getSubjectX500Principal().getName() + ".ca",
                        "CERTIFICATE",
                        certificate.getEncoded()));
    }

    NodeTls node(String name, Duration validity) throws Exception {
        Files files = files(name, validity);
        return NodeTls.ofFiles(files.certificate(), files.key(), files.authority());
    }

    private Path write(String name, String type, byte[] content) throws IOException {
        return java.nio.file.Files.writeString(
                directory.resolve(name),
                "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END "
                        + type + "-----\n");
    }
}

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
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** An external CA, such as a company would run. It writes its own files and those of its nodes to one directory. */
public final class TestAuthority {
    /** The TLS files of one node. */
    public record Files(Path certificate, Path key, Path authority) {}

    private final X500Name name;
    private final KeyPair keys;
    private final Optional<TestAuthority> parent;
    private final X509Certificate certificate;
    private final Path directory;

    /** Creates a root that is valid for a thousand days. */
    public TestAuthority(String name, Path directory) throws Exception {
        this(name, directory, Duration.ofDays(1000));
    }

    /** Creates a root that is valid from 1970 until {@code validity} from now. */
    public TestAuthority(String name, Path directory, Duration validity) throws Exception {
        this(new X500Name("CN=" + name), CertificateIssuer.generateKeyPair(), Optional.empty(), directory, validity);
    }

    private TestAuthority(
            X500Name name, KeyPair keys, Optional<TestAuthority> parent, Path directory, Duration validity)
            throws Exception {
        this.name = name;
        this.keys = keys;
        this.parent = parent;
        this.directory = directory;
        var builder = new JcaX509v3CertificateBuilder(
                parent.map(issuer -> issuer.name).orElse(name),
                BigInteger.ONE,
                Date.from(Instant.EPOCH),
                Date.from(Instant.now().plus(validity)),
                name,
                keys.getPublic());
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        var signer = new JcaContentSignerBuilder("SHA256withECDSA")
                .build(parent.map(issuer -> issuer.keys).orElse(keys).getPrivate());
        certificate = new JcaX509CertificateConverter().getCertificate(builder.build(signer));
    }

    /** Creates an intermediate authority, whose certificate follows each certificate that it issues. */
    public TestAuthority intermediate(String commonName, Duration validity) throws Exception {
        X500Name subject = new X500Name("CN=" + commonName);
        return new TestAuthority(subject, CertificateIssuer.generateKeyPair(), Optional.of(this), directory, validity);
    }

    /** Returns an authority with the same name and key, and a new certificate. */
    public TestAuthority renewed(Duration validity) throws Exception {
        return new TestAuthority(name, keys, parent, directory, validity);
    }

    /** Returns the authority's own certificate in PEM format. */
    public String pem() throws Exception {
        return pem("CERTIFICATE", certificate.getEncoded());
    }

    /** Issues a certificate that is valid from 1970 until {@code validity} from now, and writes the node's files. */
    public Files files(String node, Duration validity) throws Exception {
        return files(node, validity, CertificateIssuer.generateKeyPair());
    }

    Files files(String node, Duration validity, KeyPair nodeKeys) throws Exception {
        return files(node, Instant.EPOCH, Instant.now().plus(validity), nodeKeys);
    }

    /** Issues a certificate for a period, and writes the node's files. */
    public Files files(String node, Instant from, Instant until) throws Exception {
        return files(node, from, until, CertificateIssuer.generateKeyPair());
    }

    private Files files(String node, Instant from, Instant until, KeyPair nodeKeys) throws Exception {
        X509Certificate issued = CertificateIssuer.issue(
                certificate.getSubjectX500Principal(),
                keys.getPrivate(),
                nodeKeys.getPublic(),
                new CertificateIssuer.Content(node, List.of(), from, until));
        TestAuthority root = parent.orElse(this);
        return new Files(
                write(node + ".crt", pem("CERTIFICATE", issued.getEncoded()) + (parent.isPresent() ? pem() : "")),
                write(node + ".key", pem("PRIVATE KEY", nodeKeys.getPrivate().getEncoded())),
                write(root.name + ".ca", root.pem()));
    }

    /** Returns the TLS configuration of a node that trusts only this authority. */
    public NodeTls node(String node, Duration validity) throws Exception {
        Files files = files(node, validity);
        return NodeTls.ofFiles(files.certificate(), files.key(), files.authority());
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + type
                + "-----\n";
    }

    private Path write(String file, String text) throws IOException {
        return java.nio.file.Files.writeString(directory.resolve(file), text);
    }
}

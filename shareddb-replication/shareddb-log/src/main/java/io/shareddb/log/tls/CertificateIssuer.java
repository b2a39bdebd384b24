package io.shareddb.log.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Generates P-256 key pairs and issues X.509 certificates for them. Stateless and thread-safe. */
public final class CertificateIssuer {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|.*:.*");
    private static final int SERIAL_BITS = 120;

    private CertificateIssuer() {}

    /**
     * The subject and validity period of a certificate.
     *
     * @param name the common name of the subject, at most 64 characters
     * @param hosts the subject's host names and addresses, for clients that verify them; may be empty
     * @param notBefore the start of the validity period
     * @param notAfter the end of the validity period
     */
    public record Content(String name, List<String> hosts, Instant notBefore, Instant notAfter) {
        public Content {
            hosts = List.copyOf(hosts);
        }
    }

    /** Generates a key pair on the curve P-256. */
    public static KeyPair generateKeyPair() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support the elliptic curve P-256", e);
        }
    }

    /** Issues a self-signed certificate. */
    public static X509Certificate selfSigned(KeyPair keys, Content content) {
        X500Name name = name(content.name());
        return sign(name, keys.getPrivate(), name, keys.getPublic(), content, false);
    }

    /**
     * Issues a certificate for {@code key}.
     *
     * @param issuer the subject name in the issuer's own certificate
     * @param issuerKey the key that signs the certificate
     */
    static X509Certificate issue(X500Principal issuer, PrivateKey issuerKey, PublicKey key, Content content) {
        return sign(X500Name.getInstance(issuer.getEncoded()), issuerKey, name(content.name()), key, content, false);
    }

    /** Issues a certificate like {@link #issue}, for a key that may itself sign certificates. */
    static X509Certificate issueAuthority(X500Principal issuer, PrivateKey issuerKey, PublicKey key, Content content) {
        return sign(X500Name.getInstance(issuer.getEncoded()), issuerKey, name(content.name()), key, content, true);
    }

    private static X500Name name(String commonName) {
        return new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(BCStyle.CN, commonName)
                .build();
    }

    private static X509Certificate sign(
            X500Name issuer, PrivateKey issuerKey, X500Name subject, PublicKey key, Content content, boolean isCa) {
        try {
            JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    issuer,
                    new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE),
                    Date.from(content.notBefore()),
                    Date.from(content.notAfter()),
                    subject,
                    key);
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(isCa));
            if (!content.hosts().isEmpty()) {
                GeneralName[] hosts = content.hosts().stream()
                        .map(host -> new GeneralName(
                                IP_ADDRESS.matcher(host).matches() ? GeneralName.iPAddress : GeneralName.dNSName, host))
                        .toArray(GeneralName[]::new);
                builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(hosts));
            }
            var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(issuerKey);
            return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("cannot create a certificate for " + content.name(), e);
        }
    }
}

package io.shareddb.log.tls;

import io.shareddb.log.io.Sha256;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.jce.ECNamedCurveTable;
import org.bouncycastle.jce.spec.ECNamedCurveParameterSpec;
import org.bouncycastle.jce.spec.ECNamedCurveSpec;

/**
 * The certificate authority of a cluster. Its keys are derived from a secret, so all nodes that know the secret have
 * the same CA, and a certificate from this CA proves knowledge of the secret. Immutable and thread-safe.
 */
final class ClusterCa {
    private static final String CURVE = "secp256r1";
    private static final ECNamedCurveParameterSpec P256 = ECNamedCurveTable.getParameterSpec(CURVE);
    private static final int FINGERPRINT_BYTES = 4;

    // A node's key lives only as long as its process, so a validity period would only add a dependency on clocks.
    private static final Instant NOT_BEFORE = Instant.parse("2000-01-01T00:00:00Z");
    private static final Instant NOT_AFTER = Instant.parse("9999-12-31T23:59:59Z"); // RFC 5280: no expiration date

    private final String commonName;
    private final X500Principal name;
    private final PrivateKey privateKey;
    private final PublicKey publicKey;

    private ClusterCa(String commonName, PrivateKey privateKey, PublicKey publicKey) {
        this.commonName = commonName;
        this.name = new X500Principal("CN=" + commonName);
        this.privateKey = privateKey;
        this.publicKey = publicKey;
    }

    /** Derives the CA from {@code secret}, which must be at least 16 unguessable bytes. */
    static ClusterCa of(byte[] secret) {
        try {
            BigInteger scalar = derivePrivateScalar(secret);
            var point = P256.getG().multiply(scalar).normalize();
            ECNamedCurveSpec curve =
                    new ECNamedCurveSpec(CURVE, P256.getCurve(), P256.getG(), P256.getN(), P256.getH(), P256.getSeed());
            KeyFactory factory = KeyFactory.getInstance("EC");
            PublicKey publicKey = factory.generatePublic(new ECPublicKeySpec(
                    new ECPoint(
                            point.getAffineXCoord().toBigInteger(),
                            point.getAffineYCoord().toBigInteger()),
                    curve));
            PrivateKey privateKey = factory.generatePrivate(new ECPrivateKeySpec(scalar, curve));
            byte[] fingerprint = MessageDigest.getInstance("SHA-256").digest(publicKey.getEncoded());
            String name = "shareddb authority " + HexFormat.of().formatHex(fingerprint, 0, FINGERPRINT_BYTES);
            return new ClusterCa(name, privateKey, publicKey);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support the elliptic curve P-256", e);
        }
    }

    /**
     * Derives a private key that is uniform in 1 to n - 1 by taking the first candidate in that range (FIPS 186-5,
     * A.2.2).
     */
    private static BigInteger derivePrivateScalar(byte[] secret) {
        for (int candidate = 0; ; candidate++) {
            BigInteger scalar = new BigInteger(
                    1,
                    Sha256.hmac(
                            secret,
                            ByteBuffer.allocate(Integer.BYTES).putInt(candidate).array()));
            if (scalar.signum() > 0 && scalar.compareTo(P256.getN()) < 0) {
                return scalar;
            }
        }
    }

    /** Issues a certificate for {@code keys} with {@code node} as its common name. */
    X509Certificate issue(String node, KeyPair keys) {
        var content = new CertificateIssuer.Content(node, List.of(), NOT_BEFORE, NOT_AFTER);
        return CertificateIssuer.issue(name, privateKey, keys.getPublic(), content);
    }

    /** Issues a certificate with which a peer that trusts only this CA accepts the certificates of {@code other}. */
    X509Certificate crossSign(ClusterCa other) {
        var content = new CertificateIssuer.Content(other.commonName, List.of(), NOT_BEFORE, NOT_AFTER);
        return CertificateIssuer.issueAuthority(name, privateKey, other.publicKey, content);
    }

    TrustAnchor trustAnchor() {
        return new TrustAnchor(name, publicKey, null);
    }
}

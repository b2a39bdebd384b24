package io.shareddb.log.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXCertPathValidatorResult;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Trusts any client or server whose certificate was issued by a trusted CA. Host names and addresses in certificates
 * are ignored, because nodes can move and higher-level protocols identify the trusted peers. Thread-safe.
 */
final class PeerTrust extends X509ExtendedTrustManager {
    /** Signals that a peer's certificate was rejected. The message gives the reason and refers to the peer as "it". */
    static final class RejectedCertificateException extends CertificateException {
        private static final long serialVersionUID = 1;

        RejectedCertificateException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    private final InstantSource clock;
    private final Set<TrustAnchor> anchors;
    private final Set<X509Certificate> anchorCertificates;
    private final BiConsumer<PublicKey, TrustAnchor> onAccepted;

    // A follower connects to the leader for each session, and verifying a signature costs more than the handshake.
    private volatile List<X509Certificate> lastAccepted = List.of();

    PeerTrust(Set<TrustAnchor> anchors) {
        this(anchors, InstantSource.system());
    }

    PeerTrust(Set<TrustAnchor> anchors, InstantSource clock) {
        this(anchors, clock, (_, _) -> {});
    }

    /** Creates a trust manager that passes each accepted key to {@code onAccepted}, with each CA that certifies it. */
    PeerTrust(Set<TrustAnchor> anchors, InstantSource clock, BiConsumer<PublicKey, TrustAnchor> onAccepted) {
        this.onAccepted = onAccepted;
        this.clock = clock;
        this.anchors = Set.copyOf(anchors);
        this.anchorCertificates = anchors.stream()
                .flatMap(anchor -> Optional.ofNullable(anchor.getTrustedCert()).stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    private void check(X509Certificate @Nullable [] chain) throws CertificateException {
        if (chain == null || chain.length == 0) {
            throw new RejectedCertificateException("it has no certificate", null);
        }
        List<X509Certificate> path = new ArrayList<>(Arrays.asList(chain));
        // A trust anchor that the peer included is not part of the path.
        path.subList(1, path.size()).removeIf(anchorCertificates::contains);
        if (path.equals(lastAccepted) && isCurrent(path)) {
            return;
        }
        try {
            // During a rotation of the secret, a second certificate links the peer's CA to the previous one.
            boolean crossSigned = path.size() == 2 && anchorCertificates.isEmpty();
            if (crossSigned && isIssuedByAnchor(path.getFirst())) {
                validate(path.subList(0, 1));
                if (isIssuedByAnchor(path.getLast())) {
                    validate(path);
                }
            } else {
                validate(path);
            }
            lastAccepted = List.copyOf(path);
        } catch (CertPathValidatorException e) {
            X509Certificate invalid = path.get(Math.max(0, e.getIndex()));
            throw new RejectedCertificateException(
                    "its certificate (" + describe(path.get(0)) + ") " + reason(e, invalid), e);
        } catch (GeneralSecurityException e) {
            throw new RejectedCertificateException("its certificate cannot be checked: " + e.getMessage(), e);
        }
    }

    private boolean isIssuedByAnchor(X509Certificate certificate) {
        return anchors.stream().map(TrustAnchor::getCA).anyMatch(certificate.getIssuerX500Principal()::equals);
    }

    private void validate(List<X509Certificate> path) throws GeneralSecurityException {
        PKIXParameters parameters = new PKIXParameters(anchors);
        parameters.setRevocationEnabled(false);
        parameters.setDate(Date.from(clock.instant()));
        var certificates = CertificateFactory.getInstance("X.509").generateCertPath(path);
        var result = (PKIXCertPathValidatorResult)
                CertPathValidator.getInstance("PKIX").validate(certificates, parameters);
        onAccepted.accept(result.getPublicKey(), result.getTrustAnchor());
    }

    private boolean isCurrent(List<X509Certificate> path) {
        Instant now = clock.instant();
        return path.stream()
                .allMatch(certificate -> now.isBefore(certificate.getNotAfter().toInstant()));
    }

    private String reason(CertPathValidatorException e, X509Certificate invalid) {
        if (e.getReason() == BasicReason.EXPIRED) {
            return "expired at " + invalid.getNotAfter().toInstant();
        }
        if (e.getReason() == BasicReason.NOT_YET_VALID) {
            return "is not valid before " + invalid.getNotBefore().toInstant();
        }
        return "is not signed by " + anchorNames() + " (" + e.getMessage() + ")";
    }

    private String anchorNames() {
        return anchors.stream()
                .map(anchor -> anchor.getTrustedCert() == null
                        ? anchor.getCAName()
                        : anchor.getTrustedCert().getSubjectX500Principal().getName())
                .sorted()
                .collect(Collectors.joining(" or "));
    }

    private static String describe(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName() + " of "
                + certificate.getIssuerX500Principal().getName();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        check(chain);
    }

    /**
     * Returns no issuers. A peer that knew the trusted issuers would withhold a certificate from any other issuer, and
     * this node could then not report what is wrong.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}

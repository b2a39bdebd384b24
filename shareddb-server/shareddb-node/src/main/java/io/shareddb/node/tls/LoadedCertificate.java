package io.shareddb.node.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.security.auth.x500.X500Principal;

/**
 * A certificate that a node has loaded.
 *
 * @param use the connections that the certificate protects
 * @param role the certificate's position in the node's chain
 * @param x509 the certificate itself
 */
public record LoadedCertificate(CertificateUse use, Role role, X509Certificate x509) {
    /**
     * A warning lasts at most for this fraction of a lifetime. Renewal tools usually act when between a half and a
     * sixth remains, so a certificate that they renew never causes a warning.
     */
    private static final int WARNING_DIVISOR = 8;

    private static final Duration MAX_LEAF_WARNING = Duration.ofDays(30);

    /** A new authority must reach every node and client, which takes longer than a renewal. */
    private static final Duration MAX_AUTHORITY_WARNING = Duration.ofDays(90);

    /** The position of a certificate in a node's chain. */
    public enum Role {
        /** The node's own certificate. */
        LEAF,
        /** An intermediate or root certificate on which the node depends. */
        AUTHORITY,
        /** An authority that is in the node's files, but has not issued its certificate. */
        SPARE
    }

    /** The urgency of a certificate's renewal. */
    public enum State {
        /** The certificate needs no renewal yet. */
        VALID,
        /** The certificate expires soon. */
        EXPIRING,
        /** The certificate has expired. */
        EXPIRED,
        /** The node does not depend on the certificate, so its expiry does not matter. */
        SPARE;

        /** Returns whether an administrator must renew the certificate. */
        public boolean needsRenewal() {
            return this == EXPIRING || this == EXPIRED;
        }
    }

    /**
     * Assigns the roles in a chain. Of several authorities that could continue the chain, the one that expires last
     * does so, because the others are its predecessors.
     *
     * @param required the leaf certificate, followed by the issuers on which the node depends in any case
     * @param others the authorities that may continue the chain
     */
    static List<LoadedCertificate> ofChain(
            CertificateUse use, List<X509Certificate> required, List<X509Certificate> others) {
        List<X509Certificate> chain = new ArrayList<>(required);
        for (var issuer = nextIssuer(chain, others); issuer.isPresent(); issuer = nextIssuer(chain, others)) {
            chain.add(issuer.get());
        }
        List<LoadedCertificate> all = new ArrayList<>();
        all.add(new LoadedCertificate(use, Role.LEAF, chain.get(0)));
        Stream.concat(chain.stream(), others.stream())
                .distinct()
                .skip(1)
                .map(issuer -> new LoadedCertificate(use, chain.contains(issuer) ? Role.AUTHORITY : Role.SPARE, issuer))
                .forEach(all::add);
        return List.copyOf(all);
    }

    private static Optional<X509Certificate> nextIssuer(List<X509Certificate> chain, List<X509Certificate> candidates) {
        X509Certificate last = chain.get(chain.size() - 1);
        if (hasSigned(last, last)) {
            return Optional.empty();
        }
        return candidates.stream()
                .filter(candidate -> !chain.contains(candidate) && hasSigned(candidate, last))
                .max(Comparator.comparing(X509Certificate::getNotAfter));
    }

    /** Checks the signature, because a new authority often has the name of the old one. */
    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Returns the end of the validity period. */
    public Instant expiresAt() {
        return x509.getNotAfter().toInstant();
    }

    /** Returns the urgency of the renewal at the time {@code now}. */
    public State state(Instant now) {
        if (role == Role.SPARE) {
            return State.SPARE;
        }
        if (now.isAfter(expiresAt())) {
            return State.EXPIRED;
        }
        return now.isBefore(expiresAt().minus(warningPeriod())) ? State.VALID : State.EXPIRING;
    }

    private Duration warningPeriod() {
        Duration max = role == Role.LEAF ? MAX_LEAF_WARNING : MAX_AUTHORITY_WARNING;
        Duration share =
                Duration.between(x509.getNotBefore().toInstant(), expiresAt()).dividedBy(WARNING_DIVISOR);
        return share.compareTo(max) < 0 ? share : max;
    }

    /** Returns a description such as {@code certificate for clients} or {@code authority Example CA for clients}. */
    public String name() {
        String subject = role == Role.LEAF ? "certificate" : "authority " + commonName(x509.getSubjectX500Principal());
        return subject + " for " + use.peers();
    }

    /** Returns the common name of the issuer, or {@code Self-signed}. */
    public String issuer() {
        return x509.getIssuerX500Principal().equals(x509.getSubjectX500Principal())
                ? "Self-signed"
                : commonName(x509.getIssuerX500Principal());
    }

    private static String commonName(X500Principal principal) {
        String name = principal.getName();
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

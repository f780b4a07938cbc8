package io.dunlin.cluster.identity;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;

/** Validates the certificates that peers present. */
public final class Certificates {
    private Certificates() {}

    /**
     * Validates a peer's certificate and returns its subject. TLS has already proved that the peer holds the private
     * key.
     *
     * @param mayBeExpired whether to accept an expired certificate, as for a node that was offline and requests a
     *     renewal
     * @throws UntrustedPeerException if no trusted root CA signed the certificate, or it is outside its validity period
     */
    public static Subject check(
            X509Certificate presented, Collection<X509Certificate> roots, boolean mayBeExpired, Instant now)
            throws IOException {
        if (roots.stream().noneMatch(root -> isSignedBy(presented, root)) || presented.getBasicConstraints() >= 0) {
            throw new UntrustedPeerException("the certificate of " + name(presented) + " was not issued by this swarm");
        }
        Instant from = presented.getNotBefore().toInstant();
        Instant until = presented.getNotAfter().toInstant();
        if (now.isBefore(from)) {
            throw new UntrustedPeerException("the certificate of " + name(presented) + " is not valid before " + from
                    + ", and the local time is " + now
                    + ": the clocks differ by at least " + hours(Duration.between(now, from))
                    + ". Synchronize them");
        }
        if (now.isAfter(until) && !mayBeExpired) {
            throw new UntrustedPeerException("the certificate of " + name(presented) + " expired at " + until
                    + ", and the local time is " + now);
        }
        return Subject.of(presented);
    }

    private static String hours(Duration difference) {
        long minutes = difference.toMinutes() + 1;
        return minutes < 120 ? minutes + " min" : minutes / 60 + " h";
    }

    private static String name(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().toString();
    }

    /** Returns the digest of a certificate's public key, formatted as a node ID. */
    public static String keyDigest(X509Certificate certificate) {
        return RootCa.node(certificate.getPublicKey());
    }

    /**
     * Returns whether {@code endorsement} certifies the same identity as the presented certificate. It must be signed
     * by the given root CA, and have the same subject and public key.
     */
    public static boolean endorses(byte[] endorsement, X509Certificate presented, X509Certificate root) {
        try {
            X509Certificate other = Pem.certificate(endorsement);
            return isSignedBy(other, root)
                    && other.getSubjectX500Principal().equals(presented.getSubjectX500Principal())
                    && other.getPublicKey().equals(presented.getPublicKey());
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    public static boolean isSignedBy(X509Certificate certificate, X509Certificate root) {
        if (!certificate.getIssuerX500Principal().equals(root.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(root.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}

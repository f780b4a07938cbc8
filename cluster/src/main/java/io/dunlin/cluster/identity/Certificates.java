package io.dunlin.cluster.identity;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;

/** Looks at certificates that others show. */
public final class Certificates {
    private Certificates() {}

    /**
     * Finds out who shows a certificate. TLS has made sure that it has the key.
     *
     * @param mayBeExpired whether it is enough that it held once, for a node that was off and asks for a new one
     * @throws Untrusted if none of the roots signed it, or it does not hold now
     */
    public static Subject check(
            X509Certificate shown, Collection<X509Certificate> roots, boolean mayBeExpired, Instant now)
            throws IOException {
        if (roots.stream().noneMatch(root -> isSignedBy(shown, root)) || shown.getBasicConstraints() >= 0) {
            throw new Untrusted("the certificate of " + name(shown) + " is not of this swarm");
        }
        Instant from = shown.getNotBefore().toInstant();
        Instant until = shown.getNotAfter().toInstant();
        if (now.isBefore(from)) {
            throw new Untrusted("the certificate of " + name(shown) + " holds from " + from + " on, and it is " + now
                    + " here: the clocks differ by " + hours(Duration.between(now, from))
                    + " at the least. Set them right");
        }
        if (now.isAfter(until) && !mayBeExpired) {
            throw new Untrusted(
                    "the certificate of " + name(shown) + " has expired on " + until + ", and it is " + now + " here");
        }
        return Subject.of(shown);
    }

    private static String hours(Duration difference) {
        long minutes = difference.toMinutes() + 1;
        return minutes < 120 ? minutes + " min" : minutes / 60 + " h";
    }

    private static String name(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().toString();
    }

    /** Returns the digest of a certificate's public key, in the form of a node id. */
    public static String keyDigest(X509Certificate certificate) {
        try {
            return RootAuthority.node(certificate.getPublicKey());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Whether the bytes are a certificate of this root for the same subject and key as the one that was shown. */
    public static boolean endorses(byte[] endorsement, X509Certificate shown, X509Certificate root) {
        try {
            X509Certificate other = Pem.certificate(endorsement);
            return isSignedBy(other, root)
                    && other.getSubjectX500Principal().equals(shown.getSubjectX500Principal())
                    && other.getPublicKey().equals(shown.getPublicKey());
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

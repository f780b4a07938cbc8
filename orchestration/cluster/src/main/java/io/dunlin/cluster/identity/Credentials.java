package io.dunlin.cluster.identity;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** A node's TLS credentials: its private key, its certificate, and the root CA certificates that it trusts. */
public final class Credentials {
    private final PrivateKey key;
    private final X509Certificate certificate;
    private final List<X509Certificate> roots;
    private final Subject subject;

    private Credentials(PrivateKey key, X509Certificate certificate, List<X509Certificate> roots) throws IOException {
        this.key = key;
        this.certificate = certificate;
        this.roots = List.copyOf(roots);
        this.subject = Subject.of(certificate);
    }

    /**
     * Combines a node's key pair with the certificate that was issued for it.
     *
     * @param roots the trusted root CA certificates, in PEM format
     * @throws IOException if a certificate is malformed, or was issued for a different key
     */
    public static Credentials of(KeyPair keys, byte[] certificate, Collection<String> roots)
            throws IOException, GeneralSecurityException {
        X509Certificate own = Pem.certificate(certificate);
        if (!own.getPublicKey().equals(keys.getPublic())) {
            throw new UntrustedPeerException("the certificate was issued for a different key");
        }
        return new Credentials(keys.getPrivate(), own, rootsOf(roots));
    }

    /** Returns a copy with a new certificate for the same key. */
    public Credentials renew(X509Certificate other) throws IOException {
        return new Credentials(key, other, roots);
    }

    /**
     * Returns the node's key pair. The key pair is kept across certificate renewals, because managers identify the node
     * by its public key.
     */
    public KeyPair keys() {
        return new KeyPair(certificate.getPublicKey(), key);
    }

    /** Returns the digest of the public key, formatted as a node ID. */
    public String keyDigest() {
        return Certificates.keyDigest(certificate);
    }

    /** Returns a copy that trusts the given root CA certificates instead. */
    public Credentials trust(Collection<String> others) throws IOException {
        return new Credentials(key, certificate, rootsOf(others));
    }

    private static List<X509Certificate> rootsOf(Collection<String> pems) throws IOException {
        var roots = new ArrayList<X509Certificate>();
        for (String pem : pems) {
            roots.addAll(Pem.read(pem).certificates());
        }
        return roots;
    }

    /** Parses the output of {@link #toPem}. */
    public static Credentials read(String pem) throws IOException {
        Pem.Content content = Pem.read(pem);
        List<X509Certificate> all = content.certificates();
        if (content.keys().size() != 1 || all.size() < 2) {
            throw new IOException(
                    "invalid credentials: expected one private key, the node's certificate and at least one root CA certificate");
        }
        Keys.requirePair(content.keys().getFirst(), all.getFirst());
        return new Credentials(content.keys().getFirst(), all.getFirst(), all.subList(1, all.size()));
    }

    /**
     * Encodes the credentials in PEM format. The result includes the private key, so it must be stored in a file that
     * only this node can read.
     */
    public String toPem() throws GeneralSecurityException {
        var text = new StringBuilder(Pem.of(key)).append(Pem.of(certificate));
        for (X509Certificate root : roots) {
            text.append(Pem.of(root));
        }
        return text.toString();
    }

    public Subject subject() {
        return subject;
    }

    PrivateKey key() {
        return key;
    }

    X509Certificate certificate() {
        return certificate;
    }

    public List<X509Certificate> roots() {
        return roots;
    }

    public boolean trusts(RootCa root) {
        return roots.contains(root.certificate());
    }

    public boolean isSignedBy(RootCa root) {
        return Certificates.isSignedBy(certificate, root.certificate());
    }

    /** Returns whether the certificate was issued by a root CA that is being rotated out. */
    public boolean isFromOldRoot() {
        return !Certificates.isSignedBy(certificate, roots.getLast());
    }

    /**
     * Returns whether the certificate is due for renewal. Renewal is due once more than half of the validity period has
     * elapsed.
     */
    public boolean isRenewalDue(Instant now) {
        Instant from = certificate.getNotBefore().toInstant().plus(RootCa.BACKDATED);
        Instant until = certificate.getNotAfter().toInstant();
        return now.isAfter(from.plus(Duration.between(from, until).dividedBy(2)));
    }
}

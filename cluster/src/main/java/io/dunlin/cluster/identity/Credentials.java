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

/** What a node shows others, and whom it trusts: its key and certificate, and the swarm's roots. */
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
     * Puts together what a node got for its request.
     *
     * @param roots as PEM
     * @throws IOException if something is no certificate, or the certificate is for another key
     */
    public static Credentials of(KeyPair keys, byte[] certificate, Collection<String> roots)
            throws IOException, GeneralSecurityException {
        X509Certificate own = Pem.certificate(certificate);
        if (!own.getPublicKey().equals(keys.getPublic())) {
            throw new Untrusted("the certificate is for another key");
        }
        return new Credentials(keys.getPrivate(), own, rootsOf(roots));
    }

    /** With another certificate for the same key, and the same roots. */
    public Credentials renew(X509Certificate other) throws IOException {
        return new Credentials(key, other, roots);
    }

    /** Returns the node's key pair. It is kept across renewals, because managers recognize the node by it. */
    public KeyPair keys() {
        return new KeyPair(certificate.getPublicKey(), key);
    }

    /** Returns the digest of the public key, in the form of a node id. */
    public String keyDigest() {
        return Certificates.keyDigest(certificate);
    }

    /** With other roots, as the managers' state has them now. */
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

    /** Reads what {@link #toPem} gave. */
    public static Credentials read(String pem) throws IOException {
        Pem.Content content = Pem.read(pem);
        List<X509Certificate> all = content.certificates();
        if (content.keys().size() != 1 || all.size() < 2) {
            throw new IOException("a node's credentials are its key, its certificate and the swarm's roots");
        }
        Keys.requirePair(content.keys().getFirst(), all.getFirst());
        return new Credentials(content.keys().getFirst(), all.getFirst(), all.subList(1, all.size()));
    }

    /** All of it, also what is secret: for a file that is the node's alone. */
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

    /** Whether the node trusts what this root signs. */
    public boolean trusts(RootAuthority root) {
        return roots.contains(root.certificate());
    }

    /** Whether this root has signed the certificate. */
    public boolean isSignedBy(RootAuthority root) {
        return Certificates.isSignedBy(certificate, root.certificate());
    }

    /** Whether another root signs by now, and is to replace the one that signed this certificate. */
    public boolean isOfEarlierRoot() {
        return !Certificates.isSignedBy(certificate, roots.getLast());
    }

    /** Whether it is time for a new certificate: half of this one's time is over. */
    public boolean isDue(Instant now) {
        Instant from = certificate.getNotBefore().toInstant().plus(RootAuthority.BACKDATED);
        Instant until = certificate.getNotAfter().toInstant();
        return now.isAfter(from.plus(Duration.between(from, until).dividedBy(2)));
    }
}

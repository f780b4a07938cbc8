package io.dunlin.cluster.identity;

import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;

/**
 * The swarm's root: it signs nodes' certificates, and its private key gives the tokens to join with. Each manager has it, and nobody else. The key never enters the log.
 */
public final class RootAuthority {
    /** Clocks of hosts differ: a certificate that was just made has to hold on one that is behind. */
    static final Duration BACKDATED = Duration.ofHours(1);

    private static final Duration OF_ROOT = Duration.ofDays(20 * 365);

    /** For how long a node's certificate holds, unless the swarm says otherwise. */
    public static final Duration OF_NODE = Duration.ofDays(90);

    private static final int SERIAL_BITS = 127; // RFC 5280 section 4.1.2.2: positive, and of 20 bytes at most
    private static final int SECRET_BYTES = 16;

    /** What its successor's key is sealed with. */
    private static final String NEXT = "key of the next root";

    /** Nodes still use the key before while they hear of the next. */
    private static final int GOSSIP_KEYS = 2;

    private final PrivateKey key;
    private final X509Certificate certificate;
    private final String certificatePem;
    private final Optional<RootAuthority> successor;

    private RootAuthority(PrivateKey key, X509Certificate certificate) {
        this(key, certificate, Optional.empty());
    }

    private RootAuthority(PrivateKey key, X509Certificate certificate, Optional<RootAuthority> successor) {
        this.certificatePem = Pem.of(certificate);
        this.successor = successor;
        this.key = key;
        this.certificate = certificate;
    }

    /** Makes a new root. */
    public static RootAuthority create(String swarm, Instant now, SecureRandom random) throws GeneralSecurityException {
        KeyPair keys = Keys.make(random);
        var name = new X500Name("O=" + swarm + ",CN=swarm-ca");
        var signed = sign(name, keys.getPrivate(), name, keys.getPublic(), true, now, OF_ROOT, random);
        return new RootAuthority(keys.getPrivate(), signed);
    }

    /** Reads what {@link #toPem} gave. */
    public static RootAuthority read(String pem) throws IOException {
        Pem.Content content = Pem.read(pem);
        List<PrivateKey> keys = content.keys();
        List<X509Certificate> certificates = content.certificates();
        if (keys.isEmpty() || keys.size() > 2 || certificates.size() != keys.size()) {
            throw new IOException("a root is one certificate with its key");
        }
        for (int i = 0; i < keys.size(); i++) {
            Keys.requirePair(keys.get(i), certificates.get(i));
            if (!Certificates.isSignedBy(certificates.get(i), certificates.get(i))) {
                throw new IOException("the root certificate's signature is wrong");
            }
        }
        var root = new RootAuthority(keys.getFirst(), certificates.getFirst());
        return keys.size() == 1 ? root : root.withSuccessor(new RootAuthority(keys.getLast(), certificates.getLast()));
    }

    /** All of it, with the private key and the successor: for managers' files, backups and other managers. */
    public String toPem() throws GeneralSecurityException {
        return certificatePem
                + Pem.of(key)
                + (successor.isPresent() ? successor.get().toPem() : "");
    }

    /** Without its key: for everybody. */
    public String certificatePem() {
        return certificatePem;
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /** Whether that is this root's certificate, as {@link #certificatePem} gives it. */
    public boolean isOf(String pem) {
        return certificatePem.equals(pem);
    }

    public boolean hasSigned(X509Certificate shown) {
        return Certificates.isSignedBy(shown, certificate);
    }

    // ------------------------------------------------------------------ its successor

    /** Returns the root that is to replace this one, during a rotation. */
    public Optional<RootAuthority> successor() {
        return successor;
    }

    public RootAuthority withSuccessor(RootAuthority next) {
        return new RootAuthority(key, certificate, Optional.of(next.withoutSuccessor()));
    }

    public RootAuthority withoutSuccessor() {
        return new RootAuthority(key, certificate);
    }

    /** Seals the next root's key as versions before format level 6 do. Whoever has this root's key can open it. */
    public String seal(RootAuthority next, SecureRandom random) throws GeneralSecurityException {
        return new Seal(derived(NEXT)).close("", next.key.getEncoded(), random);
    }

    /**
     * Opens what {@link #seal} gave.
     *
     * @param pem the next root's certificate
     * @throws GeneralSecurityException if it was sealed by another root
     */
    public RootAuthority open(String pem, String sealedKey) throws IOException, GeneralSecurityException {
        var encoded = new PKCS8EncodedKeySpec(new Seal(derived(NEXT)).open("", sealedKey));
        PrivateKey opened = KeyFactory.getInstance("EC").generatePrivate(encoded);
        return new RootAuthority(opened, Pem.read(pem).certificates().getFirst());
    }

    // ------------------------------------------------------------------ certificates

    /**
     * Signs a node's request.
     *
     * @param request PKCS #10 (RFC 2986), of which the key counts alone
     * @param life for how long the certificate is to hold
     * @throws IOException if it is no request, or its sender does not have the key
     */
    public X509Certificate sign(byte[] request, Subject subject, Instant now, Duration life, SecureRandom random)
            throws IOException, GeneralSecurityException {
        return sign(
                X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded()),
                key,
                subject.name(),
                keyOf(request),
                false,
                now,
                life,
                random);
    }

    /** The id of the node that makes such a request first: of its key, so that one that asks again is the same node. */
    public static String node(byte[] request) throws IOException, GeneralSecurityException {
        return node(keyOf(request));
    }

    static String node(PublicKey key) throws GeneralSecurityException {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
        return Identifiers.text(Arrays.copyOf(digest, SECRET_BYTES), JoinToken.SECRET_DIGITS);
    }

    private static PublicKey keyOf(byte[] request) throws IOException, GeneralSecurityException {
        try {
            var read = new JcaPKCS10CertificationRequest(request);
            PublicKey asked = read.getPublicKey();
            if (read.isSignatureValid(new JcaContentVerifierProviderBuilder().build(asked))) {
                return asked;
            }
        } catch (OperatorCreationException | PKCSException | IOException | RuntimeException e) {
            throw new IOException("not a signing request", e);
        }
        throw new IOException("a signing request whose signature is wrong");
    }

    private static X509Certificate sign(
            X500Name issuer,
            PrivateKey by,
            X500Name subject,
            PublicKey key,
            boolean isRoot,
            Instant now,
            Duration validity,
            SecureRandom random)
            throws GeneralSecurityException {
        try {
            var builder = new JcaX509v3CertificateBuilder(
                            issuer,
                            new BigInteger(SERIAL_BITS, random).add(BigInteger.ONE),
                            Date.from(now.minus(BACKDATED)),
                            Date.from(now.plus(validity)),
                            subject,
                            key)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(isRoot))
                    .addExtension(
                            Extension.keyUsage,
                            true,
                            new KeyUsage(isRoot ? KeyUsage.keyCertSign : KeyUsage.digitalSignature));
            return Pem.certificate(builder.build(new JcaContentSignerBuilder(Keys.SIGNATURE).build(by))
                    .getEncoded());
        } catch (IOException | OperatorCreationException e) {
            throw new GeneralSecurityException("cannot sign", e);
        }
    }

    // ------------------------------------------------------------------ tokens

    /** Digest of a root certificate, as tokens have it. */
    static String digest(X509Certificate root) throws GeneralSecurityException {
        return Identifiers.text(
                MessageDigest.getInstance("SHA-256").digest(root.getEncoded()), JoinToken.DIGEST_DIGITS);
    }

    /**
     * The token that nodes join with. Managers have the same key, so each makes the same token, and none has to store it.
     *
     * @param turns how often tokens of this role were made worthless
     */
    public JoinToken token(Role role, int turns) throws GeneralSecurityException {
        return token(certificate, "join token " + Subject.word(role) + " " + turns);
    }

    /** Returns the token for the time in which this root replaces another, whose certificate managers still show. */
    public JoinToken interimToken(RootAuthority replaced, Role role, int turns) throws GeneralSecurityException {
        return token(replaced.certificate, "interim join token " + Subject.word(role) + " " + turns);
    }

    private JoinToken token(X509Certificate shown, String label) throws GeneralSecurityException {
        return new JoinToken(
                digest(shown), Identifiers.text(Arrays.copyOf(derived(label), SECRET_BYTES), JoinToken.SECRET_DIGITS));
    }

    /**
     * Keys that the swarm's nodes meet each other by, the newest first. They come of the root's key, as tokens do.
     *
     * @param removals how many nodes were removed so far: each of them knows those of its time
     */
    public List<byte[]> gossipKeys(int removals) throws GeneralSecurityException {
        var keys = new ArrayList<byte[]>();
        for (int turn = removals; turn >= 0 && turn > removals - GOSSIP_KEYS; turn--) {
            keys.add(derived("gossip key " + turn));
        }
        return keys;
    }

    /** Returns the seal for the key of the swarm's secrets. */
    public Seal secretsSeal() throws GeneralSecurityException {
        return new Seal(derived("key of secrets"));
    }

    private byte[] derived(String what) throws GeneralSecurityException {
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key.getEncoded(), "HmacSHA256"));
        return mac.doFinal(what.getBytes(StandardCharsets.US_ASCII));
    }
}

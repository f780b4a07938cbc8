package io.dunlin.cluster.identity;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.ProviderException;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;

/**
 * Signs the key exchange between two nodes with a node's certificate, and verifies such signatures.
 * <pre>
 * certificate in DER (byte array) │ ECDSA signature of the context string and the transcript (byte array)
 * </pre>
 *
 * <p>A node's ID is the digest of its public key, which renewals keep. A proof with that key is therefore valid
 * whichever root CA issued the certificate, and two nodes need not be at the same step of a root CA rotation. Version
 * 0.2.0 changed the key with each renewal; such a key needs a certificate from a trusted root CA.
 *
 * <p>The validity period is not checked. Certificates cannot be renewed while the managers are down, and running
 * workloads must not depend on them. A node's right to take part ends when it is removed from the swarm.
 */
public final class ExchangeProof {
    /** Distinguishes these signatures from the others made with the same key: TLS handshakes and signing requests. */
    private static final byte[] CONTEXT = "dunlin key exchange proof 1\0".getBytes(StandardCharsets.US_ASCII);

    private ExchangeProof() {}

    /** Returns the proof that the owner of the credentials has signed a transcript. */
    public static byte[] sign(Credentials own, byte[] transcript, SecureRandom random) {
        try {
            var signature = Signature.getInstance(Keys.SIGNATURE);
            signature.initSign(own.key(), random);
            signature.update(CONTEXT);
            signature.update(transcript);
            return new ByteWriter()
                    .byteArray(own.certificate().getEncoded())
                    .byteArray(signature.sign())
                    .toBytes();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign a key exchange with this node's certificate", e);
        }
    }

    /**
     * Returns whether a proof shows that a node has signed a transcript.
     *
     * @param own the verifier's credentials, which determine the swarm and the trusted root CAs
     * @param node the ID of the node that must have signed
     * @param proof untrusted bytes
     */
    public static boolean verify(Credentials own, String node, byte[] transcript, byte[] proof) {
        try {
            var in = new ByteReader(proof);
            X509Certificate certificate = Pem.certificate(in.byteArray());
            byte[] signed = in.byteArray();
            in.requireEnd();
            if (!belongsTo(certificate, node, own)) {
                return false;
            }
            var signature = Signature.getInstance(Keys.SIGNATURE);
            signature.initVerify(certificate.getPublicKey());
            signature.update(CONTEXT);
            signature.update(transcript);
            return signature.verify(signed);
        } catch (GeneralSecurityException | IOException | MalformedBytesException | ProviderException e) {
            return false; // A malformed proof is an invalid one, which the caller reports.
        }
    }

    private static boolean belongsTo(X509Certificate certificate, String node, Credentials own) throws IOException {
        if (Certificates.keyDigest(certificate).equals(node)) {
            return true;
        }
        if (own.roots().stream().noneMatch(root -> Certificates.isSignedBy(certificate, root))) {
            return false;
        }
        Subject subject = Subject.of(certificate);
        return subject.node().equals(node)
                && subject.swarm().equals(own.subject().swarm());
    }
}

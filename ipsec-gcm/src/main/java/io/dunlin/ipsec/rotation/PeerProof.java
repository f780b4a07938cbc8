package io.dunlin.ipsec.rotation;

import org.jspecify.annotations.Nullable;

/**
 * A peer's signature of a key exchange, and the cached result of verifying it. A proof that cannot be verified yet is
 * kept, so that the pair's keys stay in use when a swarm starts to require signatures during a rolling upgrade.
 */
final class PeerProof {
    private final byte[] transcript;
    private byte[] proof;
    private @Nullable String verifiedSigner;
    private @Nullable String rejectedSigner;
    private long rejectedRevision;

    PeerProof(byte[] transcript, byte[] proof) {
        this.transcript = transcript;
        this.proof = proof;
    }

    /**
     * Returns the protection that the exchange provides for a peer with the given identity, or null if its key must not
     * be used.
     */
    @Nullable
    KeyProtection protection(PeerIdentity identity, PeerAuthenticator authenticator) {
        String signer = identity.signer();
        if (signer != null && isSignedBy(signer, authenticator)) {
            return KeyProtection.SIGNED;
        }
        return identity.mustSign() ? null : KeyProtection.PAIRWISE;
    }

    /** A signature that was valid once stays valid, even if its certificate is renewed or its root CA is replaced. */
    private boolean isSignedBy(String signer, PeerAuthenticator authenticator) {
        if (verifiedSigner == null && proof.length > 0) {
            long revision = authenticator.revision();
            if (signer.equals(rejectedSigner) && revision == rejectedRevision) {
                return false;
            }
            if (authenticator.verify(signer, transcript, proof)) {
                verifiedSigner = signer;
                proof = new byte[0];
            } else {
                rejectedSigner = signer;
                rejectedRevision = revision;
            }
        }
        return signer.equals(verifiedSigner);
    }
}

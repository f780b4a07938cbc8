package io.dunlin.ipsec.rotation.internal;

/**
 * Signs this node's key exchanges, and verifies those of its peers. Implementations must be thread-safe, and must not
 * block.
 */
public interface PeerAuthenticator {
    /** The maximum length of a proof, in bytes. */
    int MAX_PROOF_LENGTH = 2048;

    /** The authenticator of a cluster without certificates, which signs nothing and requires no signatures. */
    PeerAuthenticator NONE = new PeerAuthenticator() {
        @Override
        public PeerIdentity identity(String peer) {
            return PeerIdentity.ANONYMOUS;
        }

        @Override
        public long revision() {
            return 0;
        }

        @Override
        public byte[] sign(byte[] transcript) {
            return new byte[0];
        }

        @Override
        public boolean verify(String signer, byte[] transcript, byte[] proof) {
            return false;
        }
    };

    /** Returns what is known about the peer of the given name. Called often, so it must be fast. */
    PeerIdentity identity(String peer);

    /** Returns a number that changes whenever another method may have a different result for a peer. */
    long revision();

    /**
     * Returns a proof that this node has signed a transcript, or an empty array if it cannot sign.
     *
     * @param transcript a digest of both nodes' names, and of a status or the messages of a key exchange
     */
    byte[] sign(byte[] transcript);

    /**
     * Returns whether a proof shows that the given identity has signed a transcript.
     *
     * @param signer a {@link PeerIdentity#signer()}
     * @param proof untrusted bytes
     */
    boolean verify(String signer, byte[] transcript, byte[] proof);
}

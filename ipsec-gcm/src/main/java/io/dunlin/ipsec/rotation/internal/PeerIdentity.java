package io.dunlin.ipsec.rotation.internal;

import org.jspecify.annotations.Nullable;

/**
 * What a trusted source, such as a swarm's managers, knows about a peer. It must never come from gossip, which any
 * member can forge.
 *
 * @param signer the identity that may sign in the peer's name, or null if there is none
 * @param mustSign whether the peer must authenticate its key exchanges and messages, as every peer with a signer must
 */
public record PeerIdentity(@Nullable String signer, boolean mustSign) {
    /** Any peer, where there is no trusted source. */
    public static final PeerIdentity ANONYMOUS = new PeerIdentity(null, false);

    /** A peer that the trusted source does not know. It gets no security associations. */
    public static final PeerIdentity UNKNOWN = new PeerIdentity(null, true);

    public PeerIdentity {
        if (signer != null && !mustSign) {
            throw new IllegalArgumentException("the peer with the signer " + signer + " must be required to sign");
        }
    }

    /**
     * Returns the identity of a peer that the trusted source lists.
     *
     * @since 0.8.0
     */
    public static PeerIdentity of(String signer) {
        return new PeerIdentity(signer, true);
    }
}

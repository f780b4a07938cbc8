package io.dunlin.ipsec.rotation;

import org.jspecify.annotations.Nullable;

/**
 * What a trusted source, such as a swarm's managers, knows about a peer. It must never come from gossip, which any
 * member can forge.
 *
 * @param signer the identity that may sign in the peer's name, or null if there is none
 * @param mustSign whether the peer gets security associations only from a key exchange that it has signed
 */
public record PeerIdentity(@Nullable String signer, boolean mustSign) {
    /** Any peer, where there is no trusted source. */
    public static final PeerIdentity ANONYMOUS = new PeerIdentity(null, false);

    /** A peer that the trusted source does not know. It gets no security associations. */
    public static final PeerIdentity UNKNOWN = new PeerIdentity(null, true);
}

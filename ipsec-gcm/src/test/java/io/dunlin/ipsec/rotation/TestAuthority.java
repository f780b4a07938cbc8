package io.dunlin.ipsec.rotation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Stands in for a swarm's managers and certificates. A proof is the signer's ID and the transcript, padded to the
 * length of a real proof; tests make proofs only through the authenticator of the node that they act as.
 */
final class TestAuthority {
    private static final int PROOF_LENGTH = 560;

    private final Map<String, PeerIdentity> identities = new HashMap<>();
    private final Set<String> released = new HashSet<>();
    private boolean isPublished = true;
    private long revision;

    void admit(String name, boolean mustSign) {
        set(name, new PeerIdentity(idOf(name), mustSign));
    }

    /** Lists a node as version 0.3.0, which signs its key exchanges but no other message. */
    void admitReleased(String name) {
        admit(name, true);
        released.add(name);
    }

    void set(String name, PeerIdentity identity) {
        identities.put(name, identity);
        released.remove(name);
        revision++;
    }

    /** Sets whether the nodes know each other's identities, which they do not while a manager is old. */
    void setPublished(boolean published) {
        isPublished = published;
        revision++;
    }

    private static String idOf(String name) {
        return "id of " + name;
    }

    private static byte[] proof(String signer, byte[] transcript) {
        return ByteBuffer.allocate(PROOF_LENGTH)
                .put(transcript)
                .put(signer.getBytes(UTF_8))
                .array();
    }

    /** Returns the authenticator of the named node. */
    PeerAuthenticator of(String name) {
        return new PeerAuthenticator() {
            @Override
            public PeerIdentity identity(String peer) {
                return isPublished ? identities.getOrDefault(peer, PeerIdentity.UNKNOWN) : PeerIdentity.ANONYMOUS;
            }

            @Override
            public boolean authenticatesMessages(String peer) {
                return identity(peer).mustSign() && !released.contains(peer);
            }

            @Override
            public long revision() {
                return revision;
            }

            @Override
            public byte[] sign(byte[] transcript) {
                return proof(idOf(name), transcript);
            }

            @Override
            public boolean verify(String signer, byte[] transcript, byte[] proof) {
                return Arrays.equals(proof, proof(signer, transcript));
            }
        };
    }
}

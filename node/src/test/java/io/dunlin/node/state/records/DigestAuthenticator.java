package io.dunlin.node.state.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.ipsec.rotation.PeerAuthenticator;
import io.dunlin.ipsec.rotation.PeerIdentity;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;

/**
 * An authenticator whose proof is the signer's name and the transcript.
 *
 * @param signers the nodes whose version signs its record
 */
public record DigestAuthenticator(String self, Set<String> signers) implements PeerAuthenticator {
    @Override
    public PeerIdentity identity(String peer) {
        return new PeerIdentity(peer, true);
    }

    @Override
    public boolean authenticatesMessages(String peer) {
        return signers.contains(peer);
    }

    @Override
    public long revision() {
        return signers.hashCode();
    }

    @Override
    public byte[] sign(byte[] transcript) {
        return proof(self, transcript);
    }

    @Override
    public boolean verify(String signer, byte[] transcript, byte[] proof) {
        return Arrays.equals(proof, proof(signer, transcript));
    }

    private static byte[] proof(String signer, byte[] transcript) {
        byte[] name = signer.getBytes(UTF_8);
        return ByteBuffer.allocate(name.length + transcript.length)
                .put(name)
                .put(transcript)
                .array();
    }
}

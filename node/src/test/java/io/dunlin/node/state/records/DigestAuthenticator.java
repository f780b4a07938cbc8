package io.dunlin.node.state.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.ipsec.rotation.internal.PeerIdentity;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Predicate;

/** An authenticator whose proof is the signer's name and the transcript. */
public record DigestAuthenticator(String self, Predicate<String> isListed) implements PeerAuthenticator {
    public DigestAuthenticator(String self) {
        this(self, _ -> true);
    }

    @Override
    public PeerIdentity identity(String peer) {
        return isListed.test(peer) ? PeerIdentity.of(peer) : PeerIdentity.UNKNOWN;
    }

    @Override
    public long revision() {
        return 0;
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

package io.dunlin.links.protocol;

import io.dunlin.common.crypto.Sha256;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.Keys;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the two ends of a link still have a gossip key in common. Whenever its keys change, each end sends a
 * proof for every key: an HMAC of a challenge that is specific to the session and the direction. A link therefore
 * survives a key rotation, unless the peer was left out of it. Not thread-safe.
 */
public final class KeyProofs {
    static final int PROOF_LENGTH = 32;
    static final int MAX_PROOFS = KeyRing.MAX_KEYS + RotatingKeys.MAX_KEYS;

    private final @Nullable Keys keys;
    private final byte[] ownChallenge;
    private final byte[] peerChallenge;
    private List<KeyRing.Key> announced = List.of();
    private byte[] peerProofs;
    private boolean hasCommonKey = true;

    KeyProofs(@Nullable Keys keys, byte[] handshakeKey, byte[] ownChallenge, byte[] peerChallenge) {
        this.keys = keys;
        this.ownChallenge = ownChallenge;
        this.peerChallenge = peerChallenge;
        this.peerProofs = Sha256.hmac(handshakeKey, peerChallenge);
    }

    /** Returns false in a cluster without a key. */
    public boolean isAuthenticated() {
        return keys != null;
    }

    /** Returns the proofs to send to the peer, if the local keys have changed since the last call. */
    public Optional<byte[]> refresh() {
        List<KeyRing.Key> current = keys == null ? List.of() : keys.keys();
        if (current.equals(announced)) {
            return Optional.empty();
        }
        announced = current;
        evaluate();
        List<byte[]> secrets = secrets(keys);
        byte[] proofs = prove(secrets, ownChallenge);
        wipe(secrets);
        return Optional.of(proofs);
    }

    /** Replaces the peer's proofs. Those for unknown keys are kept, because the keys may be installed later. */
    public void received(byte[] proofs) throws ProtocolException {
        if (proofs.length % PROOF_LENGTH != 0 || proofs.length > MAX_PROOFS * PROOF_LENGTH) {
            throw new ProtocolException("the peer sent " + proofs.length + " bytes of key proofs");
        }
        peerProofs = proofs;
        evaluate();
    }

    public boolean hasCommonKey() {
        return hasCommonKey;
    }

    private void evaluate() {
        List<byte[]> secrets = secrets(keys);
        hasCommonKey = secrets.stream().anyMatch(secret -> indexOf(peerProofs, secret, peerChallenge) >= 0);
        wipe(secrets);
    }

    /** Returns copies of the keys, which the caller must {@link #wipe}, or the public key of a cluster without keys. */
    static List<byte[]> secrets(@Nullable Keys keys) {
        if (keys == null) {
            return List.of(new byte[PROOF_LENGTH]);
        }
        var secrets = new ArrayList<byte[]>();
        keys.keys().stream()
                .map(KeyRing.Key::getEncoded)
                .filter(Objects::nonNull)
                .forEach(secrets::add);
        return List.copyOf(secrets);
    }

    static void wipe(List<byte[]> secrets) {
        secrets.forEach(secret -> Arrays.fill(secret, (byte) 0));
    }

    /** Returns the concatenated proofs for all of {@code secrets}. */
    static byte[] prove(List<byte[]> secrets, byte[] challenge) {
        var proofs = ByteBuffer.allocate(secrets.size() * PROOF_LENGTH);
        secrets.forEach(secret -> proofs.put(Sha256.hmac(secret, challenge)));
        return proofs.array();
    }

    /** Returns the index of the proof for {@code secret} among {@code proofs}, or -1 if there is none. */
    static int indexOf(byte[] proofs, byte[] secret, byte[] challenge) {
        byte[] expected = Sha256.hmac(secret, challenge);
        for (int offset = 0; offset < proofs.length; offset += PROOF_LENGTH) {
            if (MessageDigest.isEqual(expected, Arrays.copyOfRange(proofs, offset, offset + PROOF_LENGTH))) {
                return offset / PROOF_LENGTH;
            }
        }
        return -1;
    }
}

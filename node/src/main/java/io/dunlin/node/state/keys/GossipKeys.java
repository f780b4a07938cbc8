package io.dunlin.node.state.keys;

import io.dunlin.common.crypto.Hkdf;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import io.dunlin.ipsec.rotation.internal.KeyRing;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.crypto.SecretKey;

/**
 * Derives the rotating gossip keys from the key ring. Each is mixed with a join key, from the managers or from the key
 * file, so it ends with that key: a node that is left out can neither keep nor plant one. Not thread-safe: confined to the
 * key rotation thread.
 */
final class GossipKeys {
    private final ClusterKeys.Node node;
    private List<? extends SecretKey> mixed = List.of();

    GossipKeys(ClusterKeys.Node node) {
        this.node = node;
    }

    /** Returns whether the join keys have changed since the last {@link #install}. */
    boolean areStale() {
        return !node.joinKeys().equals(mixed);
    }

    void install(KeyRing ring) {
        mixed = node.joinKeys();
        List<byte[]> derived = ring.derived(ClusterKeys.GOSSIP);
        List<byte[]> keys = mixed.isEmpty() ? derived : mix(derived);
        node.installGossipKeys(keys.subList(0, Math.min(keys.size(), RotatingKeys.MAX_KEYS)));
        derived.forEach(GossipKeys::wipe);
        keys.forEach(GossipKeys::wipe);
    }

    private List<byte[]> mix(List<byte[]> derived) {
        var keys = new ArrayList<byte[]>();
        for (byte[] key : derived) {
            for (SecretKey joinKey : mixed) {
                byte[] salt = joinKey.getEncoded();
                if (salt != null) { // Otherwise the key has just been retired.
                    keys.add(Hkdf.derive(salt, new byte[0], key.length, key));
                    wipe(salt);
                }
            }
        }
        return keys;
    }

    private static void wipe(byte[] key) {
        Arrays.fill(key, (byte) 0);
    }
}

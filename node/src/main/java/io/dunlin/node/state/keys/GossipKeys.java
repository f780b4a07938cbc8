package io.dunlin.node.state.keys;

import io.dunlin.gossip.wire.TurningKeys;
import io.dunlin.ipsec.rotation.KeyRing;
import io.dunlin.ipsec.secret.Hkdf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.crypto.SecretKey;

/**
 * Derives the rotating gossip keys from the key ring. In a swarm, each is mixed with a key from the managers, so it ends
 * with that key: a removed node can neither keep nor plant one. Nodes of version 0.3.0 and earlier do not mix, and
 * therefore use the managers' key itself with later versions. Not thread-safe: confined to the key rotation thread.
 */
@SuppressWarnings("deprecation") // KeyRing is deprecated only for applications.
final class GossipKeys {
    private final ClusterKeys.Node node;
    private List<? extends SecretKey> mixed = List.of();

    GossipKeys(ClusterKeys.Node node) {
        this.node = node;
    }

    /** Returns whether the managers' keys have changed since the last {@link #install}. */
    boolean areStale() {
        return !node.managerKeys().equals(mixed);
    }

    void install(KeyRing ring) {
        mixed = node.managerKeys();
        List<byte[]> derived = ring.derived(ClusterKeys.GOSSIP);
        List<byte[]> keys = mixed.isEmpty() ? derived : mix(derived);
        node.installGossipKeys(keys.subList(0, Math.min(keys.size(), TurningKeys.MAX_KEYS)));
        derived.forEach(GossipKeys::wipe);
        keys.forEach(GossipKeys::wipe);
    }

    private List<byte[]> mix(List<byte[]> derived) {
        var keys = new ArrayList<byte[]>();
        for (byte[] key : derived) {
            for (SecretKey managerKey : mixed) {
                byte[] salt = managerKey.getEncoded();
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

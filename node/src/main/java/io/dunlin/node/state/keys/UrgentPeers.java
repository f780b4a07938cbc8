package io.dunlin.node.state.keys;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The peers whose key agreement does not wait for a tick, because a packet is waiting for it on either side
 * (docs/adr/0080). Not thread-safe: confined to the key rotation thread.
 */
final class UrgentPeers {
    /** How long a peer stays urgent, which is as long as the data path holds a packet. */
    static final Duration LIFETIME = Duration.ofSeconds(2);

    private final Map<String, Long> sinceNanos = new HashMap<>();
    private final Set<String> neededHere = new HashSet<>();

    void onNeededHere(String peer, long nowNanos) {
        sinceNanos.put(peer, nowNanos);
        neededHere.add(peer);
    }

    void onNeededByPeer(String peer, long nowNanos) {
        sinceNanos.putIfAbsent(peer, nowNanos);
    }

    void expire(long nowNanos) {
        sinceNanos.values().removeIf(since -> nowNanos - since >= LIFETIME.toNanos());
        neededHere.retainAll(sinceNanos.keySet());
    }

    Set<String> all() {
        return sinceNanos.keySet();
    }

    /** Returns the peers that must be asked to hurry. Asking the others back would keep both sides urgent forever. */
    Set<String> neededHere() {
        return neededHere;
    }
}

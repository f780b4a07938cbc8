package io.dunlin.ipsec.rotation.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds this node's key exchanges. The security associations with a peer derive only from the <em>pair key</em> of a
 * completed exchange, and only while the peer has the identity under which that exchange was accepted.
 *
 * <p>For one cluster key and one incarnation of a peer, the result is always the same key or none. Like
 * {@link Associations}, an exchange is kept until its cluster key is retired, even if the peer has left.
 */
final class PairKeys {
    /** The maximum number of exchanges per cluster key. It bounds memory use if a peer keeps changing its boot ID. */
    static final int MAX_PER_KEY = 1 << 14;

    private final PeerAuthenticator authenticator;
    private final Map<KeyId, Map<Incarnation, Exchange>> byKey = new HashMap<>();

    PairKeys(PeerAuthenticator authenticator) {
        this.authenticator = authenticator;
    }

    /** Returns how the associations for a cluster key and a peer are protected, or null if there must be none. */
    @Nullable
    KeyProtection protection(KeyId key, Incarnation peer) {
        Exchange exchange = find(key, peer);
        PeerIdentity identity = authenticator.identity(peer.name());
        if (exchange == null || !identity.equals(exchange.peer())) {
            return null;
        }
        return identity.mustSign() ? KeyProtection.SIGNED : KeyProtection.PAIRWISE;
    }

    /** Returns whether a peer is refused the given key for good, as opposed to waiting for its exchange. */
    boolean isRefused(KeyId key, Incarnation peer) {
        Exchange exchange = find(key, peer);
        return exchange != null && exchange.peer() != null && protection(key, peer) == null;
    }

    /** Returns the key from which the associations with a peer are derived, or null if there must be none. */
    @Nullable
    RingKey keyFor(RingKey key, Incarnation peer) {
        Exchange exchange = find(key.id(), peer);
        return exchange == null || protection(key.id(), peer) == null ? null : exchange.pairKey();
    }

    @Nullable
    Exchange find(KeyId key, Incarnation peer) {
        return byKey.getOrDefault(key, Map.of()).get(peer);
    }

    boolean isFull(KeyId key) {
        return byKey.getOrDefault(key, Map.of()).size() >= MAX_PER_KEY;
    }

    /** Returns whether so many peers have come and gone that the key should be rotated before it is full. */
    boolean isHalfFull(KeyId key) {
        return byKey.getOrDefault(key, Map.of()).size() >= MAX_PER_KEY / 2;
    }

    /** Adds the first exchange for a cluster key and a peer. */
    void add(KeyId key, Incarnation peer, Exchange exchange) {
        byKey.computeIfAbsent(key, _ -> new HashMap<>()).put(peer, exchange);
    }

    /** Wipes the pair keys and private keys that belong to a cluster key. */
    void retire(KeyId key) {
        Map<Incarnation, Exchange> exchanges = byKey.remove(key);
        if (exchanges != null) {
            exchanges.values().forEach(Exchange::close);
        }
    }

    void retireAll() {
        List.copyOf(byKey.keySet()).forEach(this::retire);
    }
}

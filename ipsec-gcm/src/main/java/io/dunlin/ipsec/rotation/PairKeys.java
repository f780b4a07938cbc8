package io.dunlin.ipsec.rotation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds this node's key exchanges, and decides from which key the security associations with a peer are derived:
 * <ul>
 *   <li>If both boot IDs are {@linkplain BootId#supportsKeyExchange marked}, from the <em>pair key</em>, which mixes the
 *       cluster key with the secret of the exchange. The peer's signature must be valid if its identity requires one.
 *   <li>Otherwise from the cluster key itself, as in versions 0.1.0 and 0.2.0, unless the peer's identity requires a
 *       signature. A member that forges a peer's boot ID therefore cannot downgrade such a pair.
 * </ul>
 *
 * <p>For one cluster key and one incarnation of a peer, the result is always the same key or none. Like
 * {@link Associations}, an exchange is kept until its cluster key is retired, even if the peer has left.
 */
final class PairKeys {
    /** The maximum number of exchanges per cluster key. It bounds memory use if a peer keeps changing its boot ID. */
    static final int MAX_PER_KEY = 1 << 14;

    private final boolean isEnabled;
    private final PeerAuthenticator authenticator;
    private final Map<KeyId, Map<Incarnation, Exchange>> byKey = new HashMap<>();

    /**
     * Creates an instance without exchanges.
     *
     * @param isEnabled whether this node performs key exchanges
     */
    PairKeys(boolean isEnabled, PeerAuthenticator authenticator) {
        this.isEnabled = isEnabled;
        this.authenticator = authenticator;
    }

    boolean isPairwise(Incarnation peer) {
        return isEnabled && peer.boot().supportsKeyExchange();
    }

    /** Returns how the associations for a cluster key and a peer are protected, or null if there must be none. */
    @Nullable
    KeyProtection protection(KeyId key, Incarnation peer) {
        PeerIdentity identity = authenticator.identity(peer.name());
        if (!isPairwise(peer)) {
            return identity.mustSign() ? null : KeyProtection.SHARED;
        }
        Exchange exchange = find(key, peer);
        PeerProof proof = exchange == null ? null : exchange.proof();
        return proof == null ? null : proof.protection(identity, authenticator);
    }

    /** Returns whether a peer is refused the given key for good, as opposed to waiting for its exchange. */
    boolean isRefused(KeyId key, Incarnation peer) {
        Exchange exchange = find(key, peer);
        return (!isPairwise(peer) || exchange != null && exchange.proof() != null) && protection(key, peer) == null;
    }

    /** Returns the key from which the associations with a peer are derived, or null if there must be none. */
    @Nullable
    RingKey keyFor(RingKey key, Incarnation peer) {
        if (protection(key.id(), peer) == null) {
            return null;
        }
        if (!isPairwise(peer)) {
            return key;
        }
        Exchange exchange = find(key.id(), peer);
        return exchange == null ? null : exchange.pairKey();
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

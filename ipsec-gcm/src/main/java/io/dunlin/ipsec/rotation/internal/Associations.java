package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.SaKey;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Offer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The security associations that this node has created under its current boot ID. There is at most one for each
 * combination of cluster key, direction and peer boot ID.
 *
 * <p>An association is kept until its cluster key is retired, even if the peer has left, because recreating it would
 * reset its sequence numbers or replay window. A retired key is never added again, so its associations cannot be
 * recreated.
 *
 * <p>This node assigns its inbound SPIs sequentially, so they are unique.
 */
final class Associations {
    /**
     * The maximum number of security associations per cluster key and direction. It bounds memory use if a peer floods
     * this node with new boot IDs.
     */
    private static final int MAX_PER_KEY = 1 << 16;
    /** The high bit, which is set in every SPI that a node chooses. */
    private static final int SPI_HIGH_BIT = 0x8000_0000;
    /**
     * The replay window size in packets. While one worker waits for a processor, the others advance the window. This
     * size covers half a second at a million packets per second, in at most 64 KiB (docs/adr/0016).
     */
    private static final int REPLAY_WINDOW = 524_224;

    private final Incarnation self;
    private final long packets;
    private final Map<KeyId, PerKey> byKey = new HashMap<>();
    private final Deque<Retired> retired = new ArrayDeque<>();
    private int nextSpi;

    private static final class PerKey {
        final Map<Incarnation, OutboundSa> outbound = new HashMap<>();
        final Map<Incarnation, InboundSa> inbound = new HashMap<>();
        final List<SaKey> keys = new ArrayList<>();
    }

    private record Retired(long nanos, List<SaKey> keys) {}

    /**
     * Creates an empty set of security associations.
     *
     * @param packets the maximum number of packets per association
     * @param firstSpi an arbitrary starting value for SPIs
     */
    Associations(Incarnation self, long packets, int firstSpi) {
        this.self = self;
        this.packets = packets;
        this.nextSpi = firstSpi;
    }

    Incarnation self() {
        return self;
    }

    /**
     * Returns the outbound security association for a cluster key and peer. If none exists, creates one with the SPI
     * that the peer advertised. Returns null if {@link #MAX_PER_KEY} is reached, or if the existing association has a
     * different SPI.
     */
    @Nullable
    OutboundSa outbound(RingKey key, Incarnation peer, Spi spi) {
        PerKey perKey = byKey.computeIfAbsent(key.id(), _ -> new PerKey());
        OutboundSa sa = perKey.outbound.get(peer);
        if (sa == null && perKey.outbound.size() < MAX_PER_KEY) {
            SaKey derived = key.derive(self, peer);
            perKey.keys.add(derived);
            sa = new OutboundSa(spi, derived, true, packets);
            perKey.outbound.put(peer, sa);
        }
        return sa != null && sa.spi().equals(spi) ? sa : null;
    }

    /**
     * Returns the inbound security association for a cluster key and peer, creating it if necessary. Returns null if
     * there is no {@linkplain Peer#keyFor key for the peer}, or if {@link #MAX_PER_KEY} is reached.
     */
    @Nullable
    InboundSa inbound(RingKey clusterKey, Peer from) {
        Incarnation peer = from.incarnation();
        RingKey key = from.keyFor(clusterKey);
        if (peer == null || key == null) {
            return null;
        }
        PerKey perKey = byKey.computeIfAbsent(key.id(), _ -> new PerKey());
        InboundSa sa = perKey.inbound.get(peer);
        if (sa == null && perKey.inbound.size() < MAX_PER_KEY) {
            SaKey derived = key.derive(peer, self);
            perKey.keys.add(derived);
            // A node never creates 2^31 inbound associations under one boot ID, so the counter cannot wrap around to an
            // SPI that is still in use.
            sa = new InboundSa(new Spi(SPI_HIGH_BIT | nextSpi++), derived, true, true, REPLAY_WINDOW);
            perKey.inbound.put(peer, sa);
        }
        return sa;
    }

    /** Returns the key IDs and SPIs of the inbound security associations to advertise to a peer. */
    List<Offer> offers(KeyRing ring, Peer peer, Set<KeyId> withdrawn) {
        var offers = new ArrayList<Offer>();
        for (RingKey key : ring.keys()) {
            InboundSa sa = inbound(key, peer);
            if (sa != null && !withdrawn.contains(key.id())) {
                offers.add(new Offer(key.id(), sa.spi()));
            }
        }
        return offers;
    }

    /** Builds the table of outbound and inbound associations for the given peers. */
    AssociationTable table(KeyRing ring, Peers peers) {
        var sending = new HashMap<String, OutboundSa>();
        var receiving = new HashMap<Spi, AssociationTable.Inbound>();
        for (Peer peer : peers) {
            for (RingKey key : ring.keys()) {
                InboundSa sa = inbound(key, peer);
                if (sa != null) {
                    receiving.put(sa.spi(), new AssociationTable.Inbound(peer.name(), sa));
                }
            }
            OutboundSa sa = selectOutbound(ring, peer);
            if (sa != null) {
                sending.put(peer.name(), sa);
            }
        }
        return new AssociationTable(sending, receiving);
    }

    /** Returns the outbound security association to use for a peer, or null if no traffic may be sent to that peer. */
    @Nullable
    OutboundSa selectOutbound(KeyRing ring, Peer peer) {
        Incarnation incarnation = peer.incarnation();
        KeyId id = peer.selectKey(ring);
        RingKey clusterKey = id == null ? null : ring.key(id);
        RingKey key = clusterKey == null ? null : peer.keyFor(clusterKey);
        Spi spi = id == null ? null : peer.offered(id);
        if (incarnation == null || key == null || spi == null || peer.isSuspended() || peer.isRollbackWitness()) {
            return null;
        }
        return outbound(key, incarnation, spi);
    }

    /**
     * Removes the security associations derived from a cluster key. Their keys are wiped later, when no worker thread
     * can still be using them.
     */
    void retire(KeyId key, long nowNanos) {
        PerKey perKey = byKey.get(key);
        if (perKey != null) {
            retired.add(new Retired(nowNanos, perKey.keys));
            byKey.remove(key);
        }
    }

    /** Removes all security associations, and wipes every key without waiting for its grace period. */
    void wipeAll() {
        List.copyOf(byKey.keySet()).forEach(key -> retire(key, 0));
        while (!retired.isEmpty()) {
            retired.remove().keys().forEach(SaKey::close);
        }
    }

    /** Wipes the keys that were retired at least {@code graceNanos} ago. */
    void wipe(long nowNanos, long graceNanos) {
        while (!retired.isEmpty() && nowNanos - retired.peek().nanos() >= graceNanos) {
            retired.remove().keys().forEach(SaKey::close);
        }
    }

    /**
     * Returns an empty instance for this node's new boot ID, which becomes responsible for wiping all keys of this one.
     * This instance stays unchanged, because after a failure it would otherwise recreate its associations.
     */
    Associations nextIncarnation(BootId boot, long nowNanos) {
        var next = new Associations(new Incarnation(self.name(), boot), packets, nextSpi);
        next.retired.addAll(retired);
        byKey.values().forEach(perKey -> next.retired.add(new Retired(nowNanos, perKey.keys)));
        return next;
    }
}

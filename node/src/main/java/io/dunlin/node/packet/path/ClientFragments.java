package io.dunlin.node.packet.path;

import io.dunlin.common.pacing.FairSlots;
import io.dunlin.vxlan.Route;
import org.jspecify.annotations.Nullable;

/**
 * Routes fragmented packets between external clients and backends. Only the first fragment has port numbers, so later
 * fragments reuse its route. The table has a fixed size: a new packet may evict one of the network that
 * holds the most, which is then lost. Thread-safe; one lock suffices because fragments are rare.
 */
final class ClientFragments {
    private static final int SLOTS = 1024;
    private static final int WAYS = 4;

    /**
     * The lifetime of a fragment table entry, in seconds. It equals the IPv6 reassembly timeout (RFC 8200 section 4.5).
     */
    private static final int LIFETIME = 60;

    private final long seed;
    private final FairSlots slots = new FairSlots(SLOTS, WAYS, LIFETIME);
    private long[] keys = {}; // allocated on the first fragment
    private Route.@Nullable Remote[] routes = {};

    /**
     * Creates an empty fragment table.
     *
     * @param seed a secret hash seed, so that attackers cannot choose colliding packets
     */
    ClientFragments(long seed) {
        this.seed = seed;
    }

    /**
     * Records the route of a packet's first fragment.
     *
     * @param key the key with the packet's {@linkplain ClientKey#fragment identification}
     * @param now the monotonic time in seconds
     */
    synchronized void put(ClientKey key, Route.Remote route, int now) {
        if (routes.length == 0) {
            keys = new long[SLOTS * ClientKey.WORDS];
            routes = new Route.Remote[SLOTS];
        }
        int slot = slots.put(key.vni(), key.hash(seed), now);
        key.write(keys, slot * ClientKey.WORDS);
        routes[slot] = route;
    }

    /** Returns the route of the packet's first fragment, or null if that fragment has not been seen. */
    synchronized Route.@Nullable Remote get(ClientKey key, int now) {
        int slot = slots.find(key.vni(), key.hash(seed), now);
        return slot == FairSlots.NONE || !key.matches(keys, slot * ClientKey.WORDS) ? null : routes[slot];
    }
}

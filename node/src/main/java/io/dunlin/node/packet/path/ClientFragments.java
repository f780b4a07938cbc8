package io.dunlin.node.packet.path;

import io.dunlin.vxlan.Route;
import org.jspecify.annotations.Nullable;

/**
 * Routes fragmented packets between external clients and backends. Only the first fragment has port numbers, so later
 * fragments reuse its route. The table has a fixed size: on a hash collision the newer packet overwrites the entry, and
 * the older packet is lost. Thread-safe; one lock suffices because fragments are rare.
 */
final class ClientFragments {
    private static final int SLOTS = 1024;

    /**
     * The lifetime of a fragment table entry, in seconds. It equals the IPv6 reassembly timeout (RFC 8200 section 4.5).
     */
    private static final int LIFETIME = 60;

    private final long seed;
    private long[] keys = {}; // allocated on the first fragment
    private Route.@Nullable Remote[] routes = {};
    private int[] seen = {};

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
            seen = new int[SLOTS];
        }
        int slot = key.hash(seed) & SLOTS - 1;
        key.write(keys, slot * ClientKey.WORDS);
        routes[slot] = route;
        seen[slot] = now;
    }

    /** Returns the route of the packet's first fragment, or null if that fragment has not been seen. */
    synchronized Route.@Nullable Remote get(ClientKey key, int now) {
        int slot = key.hash(seed) & SLOTS - 1;
        return routes.length == 0 || now - seen[slot] > LIFETIME || !key.matches(keys, slot * ClientKey.WORDS)
                ? null
                : routes[slot];
    }
}

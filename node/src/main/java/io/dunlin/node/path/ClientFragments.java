package io.dunlin.node.path;

import io.dunlin.vxlan.Route;
import org.jspecify.annotations.Nullable;

/**
 * Routes fragmented packets between external clients and backends. Only the first fragment has ports, so the others
 * follow its route. The table is bounded: on a hash collision the later packet takes the slot, and the earlier one is
 * lost. Thread-safe; one lock suffices because fragments are rare.
 */
final class ClientFragments {
    private static final int PLACES = 1024;

    /** The reassembly timeout of a host (RFC 8200 section 4.5), in seconds. */
    private static final int LIFETIME = 60;

    private final long seed;
    private long[] keys = {}; // allocated on the first fragment
    private Route.@Nullable Remote[] ways = {};
    private int[] seen = {};

    /** @param seed a secret hash seed, so that attackers cannot choose colliding packets */
    ClientFragments(long seed) {
        this.seed = seed;
    }

    /**
     * Records the route of a packet's first fragment.
     *
     * @param key the key with the packet's {@linkplain ClientKey#fragment identification}
     * @param now the monotonic time in seconds
     */
    synchronized void lead(ClientKey key, Route.Remote way, int now) {
        if (ways.length == 0) {
            keys = new long[PLACES * ClientKey.WORDS];
            ways = new Route.Remote[PLACES];
            seen = new int[PLACES];
        }
        int at = key.hash(seed) & PLACES - 1;
        key.write(keys, at * ClientKey.WORDS);
        ways[at] = way;
        seen[at] = now;
    }

    /** Returns the route of the packet's first fragment, or null if that fragment has not been seen. */
    synchronized Route.@Nullable Remote follow(ClientKey key, int now) {
        int at = key.hash(seed) & PLACES - 1;
        return ways.length == 0 || now - seen[at] > LIFETIME || !key.isSame(keys, at * ClientKey.WORDS)
                ? null
                : ways[at];
    }
}

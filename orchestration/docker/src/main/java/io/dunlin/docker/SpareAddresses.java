package io.dunlin.docker;

import io.dunlin.node.OverlayNetwork;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Holds address reservations for containers that are about to start. Docker requests the addresses of one network's
 * containers one after another, and each allocation waits for the cluster. Allocating them beforehand lets those waits
 * overlap. A request does not identify its container, so any container may take any spare. Thread-safe.
 */
final class SpareAddresses {
    /** The pool of each network, keyed by its name in lower case. Guarded by this. */
    private final Map<String, Pool> pools = new HashMap<>();

    private static final class Pool {
        final Deque<String> reservations = new ArrayDeque<>();

        /** The number of containers that are starting. There are never more spares than that. */
        int starting;
    }

    private static String key(String network) {
        return network.toLowerCase(Locale.ROOT);
    }

    /** Reserves addresses for a container. Unless this fails, call {@link #finish} once the start is over. */
    void begin(OverlayNetwork network, String reservation) throws IOException {
        try {
            var _ = network.reserveAddresses(reservation, List.of());
        } catch (IOException | RuntimeException e) {
            network.releaseAddresses(reservation); // The cluster may have allocated them nevertheless.
            throw e;
        }
        synchronized (this) {
            Pool pool = pools.computeIfAbsent(key(network.spec().name()), _ -> new Pool());
            pool.reservations.add(reservation);
            pool.starting++;
        }
    }

    /** Returns the name of a spare reservation in the named network. The caller must eventually release it. */
    synchronized Optional<String> take(String network) {
        return Optional.ofNullable(pools.get(key(network))).map(pool -> pool.reservations.poll());
    }

    /** Releases the spares that no starting container can need any more. */
    void finish(OverlayNetwork network) {
        var surplus = new ArrayList<String>();
        synchronized (this) {
            pools.computeIfPresent(key(network.spec().name()), (_, pool) -> {
                pool.starting--;
                while (pool.reservations.size() > pool.starting) {
                    surplus.add(pool.reservations.remove());
                }
                return pool.starting == 0 ? null : pool;
            });
        }
        surplus.forEach(network::releaseAddresses);
    }
}

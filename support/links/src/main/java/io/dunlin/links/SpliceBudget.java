package io.dunlin.links;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the number of connections that are passed on to managers. They need no key, so one client must not be able to
 * take them all. Many workers may share the address of a proxy, though, so there is no small limit per client. Instead,
 * the last quarter of the budget is reserved for clients that hold only a few. Thread-safe.
 */
final class SpliceBudget {
    /** The number of connections up to which a client may use the reserve, which is enough for one worker. */
    private static final int FEW = 4;

    private final int limit;
    private final Map<Client, Integer> held = new HashMap<>();
    private int total;

    SpliceBudget(int limit) {
        this.limit = limit;
    }

    /** Returns false, and takes nothing, if the client may not open another connection. */
    synchronized boolean tryAcquire(Client client) {
        int reserve = held.getOrDefault(client, 0) < FEW ? 0 : limit / 4;
        if (total >= limit - reserve) {
            return false;
        }
        total++;
        held.merge(client, 1, Integer::sum);
        return true;
    }

    synchronized void release(Client client) {
        total--;
        held.computeIfPresent(client, (_, count) -> count == 1 ? null : count - 1);
    }
}

package io.dunlin.common.pacing;

import java.util.HashMap;
import java.util.Map;

/**
 * A semaphore whose permits networks share by the rule of {@link FairPool}. It knows a network only while that holds
 * permits, so nobody has to keep a {@link FairPool.Share}. Thread-safe.
 *
 * @param <K> identifies a network
 */
public final class FairPermits<K> {
    private final int capacity;
    private final Map<K, Integer> held = new HashMap<>();
    private int used;

    public FairPermits(int capacity) {
        this.capacity = capacity;
    }

    /** Takes permits if the network's share has that many left, and returns whether it has. */
    public synchronized boolean tryAcquire(K network, int permits) {
        int own = held.getOrDefault(network, 0);
        if (own + permits > FairPool.limit(capacity, used - own)) {
            return false;
        }
        held.put(network, own + permits);
        used += permits;
        return true;
    }

    public synchronized void release(K network, int permits) {
        held.computeIfPresent(network, (_, own) -> own > permits ? own - permits : null);
        used -= permits;
    }
}

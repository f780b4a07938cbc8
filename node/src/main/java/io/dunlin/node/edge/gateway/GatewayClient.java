package io.dunlin.node.edge.gateway;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tracks the open connections and flows of one endpoint that may use the egress gateway. Per-endpoint limits keep one
 * endpoint from starving the others.
 */
final class GatewayClient {
    /**
     * The maximum number of TCP connections per endpoint. Each connection uses a file descriptor in the node's process.
     */
    static final int MAX_CONNECTIONS = 4096;

    static final int MAX_FLOWS = 1024;

    private static final int MAX_PINGS = 16;

    private final AtomicInteger connections = new AtomicInteger();
    private final Semaphore pings = new Semaphore(MAX_PINGS);

    // Confined to the HostSockets thread.
    private final Set<TcpRelay> relays = new HashSet<>();
    private final Map<Flow, UdpFlow> flows = new LinkedHashMap<>(16, 0.75f, true);
    private boolean isDetached;

    /**
     * Reserves one TCP connection from the endpoint's quota. Returns false if the connection limit is reached.
     * Thread-safe.
     */
    boolean tryAcquireConnection() {
        boolean hasCapacity = connections.incrementAndGet() <= MAX_CONNECTIONS;
        if (!hasCapacity) {
            connections.decrementAndGet();
        }
        return hasCapacity;
    }

    void releaseConnection() {
        connections.decrementAndGet();
    }

    /** Returns the semaphore that limits the endpoint's outstanding echo requests. Thread-safe. */
    Semaphore pings() {
        return pings;
    }

    Set<TcpRelay> relays() {
        return relays;
    }

    /** Returns the endpoint's UDP flows, least recently used first. */
    Map<Flow, UdpFlow> flows() {
        return flows;
    }

    /** Returns whether the endpoint has been detached, in which case it may open no new flows. */
    boolean isDetached() {
        return isDetached;
    }

    /** Marks the endpoint as detached, and closes its connections and flows. */
    void detach() {
        isDetached = true;
        List.copyOf(relays).forEach(TcpRelay::end);
        List.copyOf(flows.values()).forEach(UdpFlow::end);
    }
}

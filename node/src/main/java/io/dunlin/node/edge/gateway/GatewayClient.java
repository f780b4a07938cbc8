package io.dunlin.node.edge.gateway;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tracks the open connections and flows of one endpoint that may use the egress gateway, within its
 * {@link GatewayLimits}.
 */
final class GatewayClient {
    private final GatewayLimits limits;
    private final IpAddress address;
    private final AtomicInteger connections = new AtomicInteger();
    private final Semaphore pings;

    // Confined to the HostSockets thread.
    private final Set<TcpRelay> relays = new HashSet<>();
    private final Map<Flow, UdpFlow> flows = new LinkedHashMap<>(16, 0.75f, true);
    private boolean isDetached;

    /** Creates a client, which problems name by the given address. */
    GatewayClient(GatewayLimits limits, IpAddress address) {
        this.limits = limits;
        this.address = address;
        this.pings = new Semaphore(limits.maxPings);
    }

    /**
     * Reserves one TCP connection from the endpoint's quota. Returns false if the connection limit is reached.
     * Thread-safe.
     */
    boolean tryAcquireConnection() {
        boolean hasCapacity = connections.incrementAndGet() <= limits.maxConnections;
        if (!hasCapacity) {
            connections.decrementAndGet();
            limits.connections.refusedAt(address);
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

    void onPingRefused() {
        limits.pings.refusedAt(address);
    }

    /** Evicts the least recently used UDP flow, if there is no room for another. */
    void makeRoomForFlow() {
        if (flows.size() >= limits.maxFlows) {
            UdpFlow oldest = flows.values().iterator().next();
            if (oldest.isInUse()) {
                limits.flows.refusedAt(address);
            }
            oldest.end();
        }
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

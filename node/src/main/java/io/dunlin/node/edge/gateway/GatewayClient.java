package io.dunlin.node.edge.gateway;

import io.dunlin.node.GatewayRules;
import io.dunlin.node.background.Limit;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.shares.NetworkShares;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Tracks the open connections and flows of one endpoint that may use the egress gateway, within its
 * {@link GatewayLimits}. Confined to the {@link HostSockets} thread, unless a method says otherwise.
 *
 * <p>Connection attempts are limited apart from connections. Nothing tells the gateway that a workload has given up an
 * attempt, so those to a silent host would otherwise use up the connections to all others.
 */
final class GatewayClient {
    private final GatewayLimits limits;
    private final NetworkShares shares;
    private final String place;
    private final NextHops nextHops;
    private final boolean reachesHost;
    private volatile List<GatewayRules> rules;
    private final AtomicInteger queuedAttempts = new AtomicInteger();
    private final AtomicInteger queuedBytes = new AtomicInteger();
    private volatile boolean isDetached;
    private boolean wasRefusedOnHost;

    /** The relays that are still connecting, oldest first. */
    private final Set<TcpRelay> attempts = new LinkedHashSet<>();

    private final Set<TcpRelay> connections = new HashSet<>();
    private final DatagramFlows flows;

    /** Creates a client, which problems name by the given address. */
    GatewayClient(
            GatewayLimits limits, IpAddress address, NextHops nextHops, boolean reachesHost, List<GatewayRules> rules) {
        this.limits = limits;
        this.shares = limits.shares;
        this.place = address + " in " + Limit.network(shares.network());
        this.nextHops = nextHops;
        this.reachesHost = reachesHost;
        this.rules = List.copyOf(rules);
        this.flows = new DatagramFlows(limits, () -> limits.flows.refusedAt(place));
    }

    private GatewayClient(GatewayClient other) {
        this.limits = other.limits;
        this.shares = other.shares;
        this.place = other.place;
        this.nextHops = other.nextHops;
        this.reachesHost = other.reachesHost;
        this.rules = other.rules;
        this.flows = other.flows;
    }

    /** Counts an attempt that waits for the event loop, or returns false if too many do. Thread-safe. */
    boolean tryQueueAttempt() {
        boolean hasRoom = queuedAttempts.incrementAndGet() <= limits.maxConnections;
        if (!hasRoom) {
            dequeueAttempt();
        }
        return hasRoom;
    }

    /** Undoes {@link #tryQueueAttempt}. Thread-safe. */
    void dequeueAttempt() {
        queuedAttempts.decrementAndGet();
    }

    /** Returns the counter of the endpoint's datagrams that wait for the event loop. Thread-safe. */
    AtomicInteger queuedBytes() {
        return queuedBytes;
    }

    /** Returns whether the endpoint may have another connection, and otherwise records the refusal. */
    boolean admitsConnection() {
        boolean hasRoom = connections.size() < limits.maxConnections;
        if (!hasRoom) {
            limits.connections.refusedAt(place);
        }
        return hasRoom;
    }

    /**
     * Adds an attempt, and drops the oldest if there are too many. A workload that still waits for it repeats its SYN.
     *
     * @return false if the network has used up its share of the descriptors, or of the ports for that destination
     */
    boolean tryConnect(TcpRelay relay, long nowNanos) {
        if (attempts.size() >= limits.maxAttempts) {
            attempts.iterator().next().end();
        }
        Flow flow = relay.flow();
        if (!shares.admitsSocket()
                || !shares.ports().tryTake(shares.network(), flow.target(), flow.targetPort(), nowNanos)) {
            return false;
        }
        attempts.add(relay);
        shares.descriptors().take(1);
        return true;
    }

    void onConnected(TcpRelay relay) {
        connections.add(relay);
        attempts.remove(relay);
    }

    void onClosed(TcpRelay relay, long nowNanos) {
        boolean wasConnecting = attempts.remove(relay);
        if (connections.remove(relay) || wasConnecting) {
            shares.descriptors().release(1);
            Flow flow = relay.flow();
            if (relay.leavesTimeWait()) {
                shares.ports().releaseAfterTimeWait(shares.network(), flow.target(), flow.targetPort(), nowNanos);
            } else {
                shares.ports().release(shares.network(), flow.target(), flow.targetPort());
            }
        }
    }

    /** Returns whether the workload routes a destination through another endpoint, and if so records the refusal. */
    boolean isRoutedElsewhere(IpAddress destination, long nowNanos) {
        IpAddress nextHop = nextHops.endpointFor(destination, nowNanos);
        if (nextHop != null) {
            limits.nextHops.refusedAt(place + " to " + destination + " via " + nextHop);
        }
        return nextHop != null;
    }

    /** Returns whether the host's firewall decides which of the host's own ports the endpoint reaches. */
    boolean reachesHost() {
        return reachesHost;
    }

    /** Returns the rules of the endpoint and its network, which narrow the node's. Thread-safe. */
    List<GatewayRules> rules() {
        return rules;
    }

    /**
     * Replaces the rules. Thread-safe.
     *
     * @return a copy that has the previous rules, only for asking what they allowed
     */
    GatewayClient replaceRules(List<GatewayRules> next) {
        var previous = new GatewayClient(this);
        rules = List.copyOf(next);
        return previous;
    }

    /** Ends the attempts, connections and flows that match a test, which gets their protocol and their four-tuple. */
    void endIf(BiPredicate<Integer, Flow> isDenied) {
        Stream.concat(attempts.stream(), connections.stream())
                .filter(relay -> isDenied.test(IpProtocol.TCP, relay.flow()))
                .toList()
                .forEach(TcpRelay::reset);
        flows.endIf(isDenied);
    }

    /** Records that a port of the host was refused, and returns whether that is the first time. */
    boolean isFirstRefusalOnHost() {
        boolean isFirst = !wasRefusedOnHost;
        wasRefusedOnHost = true;
        return isFirst;
    }

    NetworkShares shares() {
        return shares;
    }

    DatagramFlows flows() {
        return flows;
    }

    /** Returns whether the endpoint has been detached, in which case it may open no new flows. */
    boolean isDetached() {
        return isDetached;
    }

    /** Marks the endpoint as detached, and lets the event loop end its flows and finish its connections. Thread-safe. */
    void detach(EventLoop loop) {
        isDetached = true;
        loop.execute(() -> {
            List.copyOf(attempts).forEach(TcpRelay::end);
            List.copyOf(connections).forEach(TcpRelay::finish);
            flows.endAll();
        });
    }
}

package io.dunlin.node.edge.gateway;

import io.dunlin.node.background.Limit;
import io.dunlin.node.background.Limits;

/** The limits of each endpoint that uses the egress gateway, which keep it from starving the others. */
final class GatewayLimits {
    /** Each connection and flow uses a file descriptor in the node's process. */
    private static final int MAX_CONNECTIONS = 4096;

    private static final int MAX_FLOWS = 1024;
    private static final int MAX_PINGS = 16;

    final int maxConnections;
    final int maxFlows;
    final int maxPings;
    final Limit connections;
    final Limit flows;
    final Limit pings;

    GatewayLimits(Limits limits) {
        this(limits, MAX_CONNECTIONS, MAX_FLOWS, MAX_PINGS);
    }

    GatewayLimits(Limits limits, int maxConnections, int maxFlows, int maxPings) {
        this.maxConnections = maxConnections;
        this.maxFlows = maxFlows;
        this.maxPings = maxPings;
        this.connections = limits.of(
                "gateway connections",
                "an endpoint may have " + maxConnections + " to outside hosts, so further ones are refused: close or"
                        + " reuse connections, or add replicas");
        this.flows = limits.of(
                "gateway UDP flows",
                "an endpoint may have " + maxFlows
                        + " to outside hosts, so flows that are in use are evicted: use fewer"
                        + " sockets and destinations at a time, or add replicas");
        this.pings = limits.of(
                "gateway pings",
                "an endpoint may have " + maxPings + " outstanding, and the node " + Pings.MAX_OUTSTANDING
                        + ", so further ones are dropped: ping fewer hosts at a time");
    }
}

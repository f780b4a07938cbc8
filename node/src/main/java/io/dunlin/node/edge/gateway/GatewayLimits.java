package io.dunlin.node.edge.gateway;

import io.dunlin.node.background.Limit;
import io.dunlin.node.background.Limits;

/** The limits of each endpoint that uses one of a node's egress gateways, which keep it from starving the others. */
final class GatewayLimits {
    // Each connection, attempt and flow uses a file descriptor in the node's process.
    private static final int MAX_CONNECTIONS = 4096;
    private static final int MAX_ATTEMPTS = 2048;
    private static final int MAX_FLOWS = 1024;

    /** A UDP flow holds one of the host's 28,232 ephemeral ports, which its other programs need too. */
    static final int MAX_NODE_FLOWS = 16_384;

    final int maxConnections;
    final int maxAttempts;
    final int maxFlows;
    final Limit connections;
    final Limit flows;
    final Limit nextHops;

    /** How many more UDP flows and pings all endpoints may have together. Confined to the event loop's thread. */
    int freeFlows = MAX_NODE_FLOWS;

    GatewayLimits(Limits limits) {
        this(limits, MAX_CONNECTIONS, MAX_ATTEMPTS, MAX_FLOWS);
    }

    GatewayLimits(Limits limits, int maxConnections, int maxAttempts, int maxFlows) {
        this.maxConnections = maxConnections;
        this.maxAttempts = maxAttempts;
        this.maxFlows = maxFlows;
        this.connections = limits.of(
                "gateway connections",
                "an endpoint may have " + maxConnections + " to outside hosts, so further ones are refused: close or"
                        + " reuse connections, or add replicas");
        this.flows = limits.of(
                "gateway UDP flows",
                "an endpoint may have " + maxFlows + " to outside hosts, including pings, and the node "
                        + MAX_NODE_FLOWS + ", so flows that are in use are"
                        + " evicted: use fewer sockets and destinations at a time, or add replicas");
        this.nextHops = limits.of("routes through an endpoint", NextHops.REFUSAL);
    }
}

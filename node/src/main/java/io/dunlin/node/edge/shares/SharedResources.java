package io.dunlin.node.edge.shares;

import io.dunlin.common.pacing.FairPool;
import io.dunlin.node.Problem;
import io.dunlin.node.background.Limit;
import io.dunlin.node.background.Limits;
import io.dunlin.tcp.BufferBudget;

/** What the sockets of a node's networks share. {@link FairPool} has the rule that divides each of them. Thread-safe. */
public final class SharedResources {
    /** A UDP flow holds one of the host's 28,232 ephemeral ports, which its other programs need too. */
    public static final int MAX_FLOWS = 16_384;

    /** This fraction of the descriptors is left to devices, gossip, DNS queries and the program that embeds the node. */
    private static final int OWN_DESCRIPTORS_DIVISOR = 8;

    private final BufferBudget buffers;
    private final FairPool descriptors;
    private final FairPool flows = new FairPool(MAX_FLOWS);
    private final DestinationPorts ports;
    private final Limit memoryLimit;
    private final Limit descriptorLimit;

    public SharedResources(BufferBudget buffers, HostCapacity host, Limits limits) {
        this.buffers = buffers;
        this.descriptors = new FairPool(host.descriptors() - host.descriptors() / OWN_DESCRIPTORS_DIVISOR);
        this.ports = new DestinationPorts(host, limits);
        String size = buffers.limit() < 1 << 20 ? (buffers.limit() >> 10) + " KB" : (buffers.limit() >> 20) + " MB";
        this.memoryLimit = limits.of(
                Problem.ERROR, // Alerts may depend on this kind.
                "TCP memory",
                "a network has used up its share of the budget of " + size + ", so its new connections or UDP flows are"
                        + " refused: give the JVM a larger heap (-Xmx), or raise NodeOptions.bufferLimit if it is set");
        this.descriptorLimit = limits.of(
                "file descriptors",
                "a network has used up its share of the " + descriptors.capacity() + " for the gateway and published"
                        + " ports, so its new connections are refused or wait: close connections, or raise the limit"
                        + " on open files (ulimit -n)");
    }

    /** Returns the shares of a network that has no node, and therefore neither neighbors nor a health report. */
    public static NetworkShares alone(String network, BufferBudget buffers) {
        return new SharedResources(buffers, HostCapacity.UNKNOWN, Limits.unreported()).forNetwork(network);
    }

    /** Returns empty shares for a network. */
    public NetworkShares forNetwork(String name) {
        String place = Limit.network(name);
        return new NetworkShares(
                name,
                buffers.forNetwork(() -> memoryLimit.refusedAt(place)),
                descriptors.newShare(),
                flows.newShare(),
                ports,
                () -> descriptorLimit.refusedAt(place));
    }
}

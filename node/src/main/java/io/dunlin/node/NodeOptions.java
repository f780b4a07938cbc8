package io.dunlin.node;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a node can have beside its {@link NodeConfig}. Immutable: each method returns a changed copy. No record, so that it can grow: a component more would
 * break programs that take a record apart.
 */
public final class NodeOptions {
    public static final NodeOptions DEFAULT = new NodeOptions(null, GatewayRules.DEFAULT, Duration.ofSeconds(5), 0);

    private final @Nullable IpAddress advertise;
    private final GatewayRules gateway;
    private final Duration drainTimeout;

    /** In bytes; 0 selects the default. */
    private final long bufferLimit;

    private NodeOptions(@Nullable IpAddress advertise, GatewayRules gateway, Duration drainTimeout, long bufferLimit) {
        this.advertise = advertise;
        this.gateway = gateway;
        this.drainTimeout = drainTimeout;
        this.bufferLimit = bufferLimit;
    }

    /** Says which addresses beyond the overlay workloads reach, as far as {@link EndpointOptions#gateway} lets them. */
    public NodeOptions gateway(GatewayRules rules) {
        return new NodeOptions(advertise, rules, drainTimeout, bufferLimit);
    }

    public GatewayRules gateway() {
        return gateway;
    }

    /**
     * Sets how long closing an endpoint, a network or the node waits for peers to acknowledge the data of closed {@linkplain Endpoint#socketFactory sockets}. Connections that take
     * longer are reset. The default of 5 seconds leaves time for the resets before a container runtime kills the process.
     *
     * @param timeout the limit for one call of {@code close}; zero resets all connections at once
     * @throws IllegalArgumentException if the timeout is negative
     */
    public NodeOptions drainTimeout(Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("drain timeout must not be negative: " + timeout);
        }
        return new NodeOptions(advertise, gateway, timeout, bufferLimit);
    }

    public Duration drainTimeout() {
        return drainTimeout;
    }

    /**
     * Limits the heap that all TCP connections of the node hold together: those of sockets, published ports and gateways. The default is half of the JVM's maximum heap, which is too
     * much if several busy nodes share a JVM.
     *
     * @param bytes from 256 KiB to 1 TiB
     * @throws IllegalArgumentException if the value is outside that range
     */
    public NodeOptions bufferLimit(long bytes) {
        return new NodeOptions(advertise, gateway, drainTimeout, new BufferBudget(bytes).limit());
    }

    BufferBudget newBufferBudget() {
        return bufferLimit == 0 ? BufferBudget.ofHeap() : new BufferBudget(bufferLimit);
    }

    /** Has other nodes send to this address, which a one-to-one NAT translates to the data path's own. They see it as the sender. */
    public NodeOptions advertise(String address) {
        IpAddress parsed = IpAddress.parse(address);
        InetAddress host = parsed.toInetAddress();
        if (host.isAnyLocalAddress() || host.isMulticastAddress()) {
            throw new IllegalArgumentException(
                    "the data path cannot be reached at " + parsed + ": give the address of one host to advertise");
        }
        return new NodeOptions(parsed, gateway, drainTimeout, bufferLimit);
    }

    /** The rules of a node's gateways, with the ports closed by which it talks to other nodes. */
    GatewayRules gatewayOf(NodeConfig config) {
        GatewayRules rules = gateway.closePort(config.port());
        GossipConfig gossip = config.gossip();
        return gossip == null ? rules : rules.closePort(gossip.listen().port());
    }

    /**
     * Where other nodes reach a node's data path: at the address to advertise; without one at that of its gossip, if both listen on the same address of this
     * host, as they are behind the same NAT then; else where it listens.
     *
     * @return null if the data path has no address
     * @throws IllegalArgumentException if one is IPv4 and the other IPv6
     */
    public @Nullable IpAddress reachedAt(NodeConfig config) {
        IpAddress dataPath = config.dataPath();
        if (dataPath == null) {
            return null;
        }
        if (advertise == null) {
            return withGossip(dataPath, config.gossip());
        }
        if (dataPath.isIpv4() != advertise.isIpv4()) {
            throw new IllegalArgumentException("node \"" + config.name() + "\": the data path is on " + dataPath
                    + " and advertised as " + advertise + ": give two IPv4 or two IPv6 addresses");
        }
        return advertise;
    }

    private static IpAddress withGossip(IpAddress dataPath, @Nullable GossipConfig gossip) {
        if (gossip == null || gossip.advertise() == null) {
            return dataPath;
        }
        InetAddress listens = gossip.listen().address().getAddress();
        InetAddress advertised = gossip.advertise().address().getAddress(); // both null for names of hosts
        return advertised != null
                        && dataPath.toInetAddress().equals(listens)
                        && IpAddress.of(advertised).isIpv4() == dataPath.isIpv4()
                ? IpAddress.of(advertised)
                : dataPath;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeOptions that
                && Objects.equals(advertise, that.advertise)
                && gateway.equals(that.gateway)
                && drainTimeout.equals(that.drainTimeout)
                && bufferLimit == that.bufferLimit;
    }

    @Override
    public int hashCode() {
        return Objects.hash(advertise, gateway, drainTimeout, bufferLimit);
    }

    @Override
    public String toString() {
        return "advertise " + (advertise == null ? "nothing" : advertise) + ", gateway " + gateway + ", drain timeout "
                + drainTimeout + (bufferLimit == 0 ? "" : ", buffer limit " + bufferLimit);
    }
}

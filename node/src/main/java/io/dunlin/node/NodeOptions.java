package io.dunlin.node;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Additional node settings that are not part of {@link NodeConfig}. Immutable; each setter returns a modified copy.
 * This class is not a record, because adding a record component would break programs that use record patterns.
 */
public final class NodeOptions {
    private static final long OWN_HEAP = 0;
    private static final long SHARED_HEAP = -1;

    /** The defaults: no advertised address, the default gateway rules, and a drain timeout of 5 seconds. */
    public static final NodeOptions DEFAULT = new NodeOptions(new Values());

    /** Never changed once it is stored here, so this final field publishes it safely. */
    private final Values values;

    private static final class Values {
        @Nullable
        IpAddress advertise;

        GatewayRules gateway = GatewayRules.DEFAULT;
        Duration drainTimeout = Duration.ofSeconds(5);

        /** The TCP buffer memory limit in bytes, or {@link #OWN_HEAP} or {@link #SHARED_HEAP} for a default. */
        long bufferLimit = OWN_HEAP;

        PortPolicy ports = PortPolicy.AUTO;
        RelayOptions relay = RelayOptions.DEFAULT;
        LinkOptions links = LinkOptions.DEFAULT;

        @Nullable
        Path policyFile;

        boolean isSelfAssigning;
        Duration gracePeriod = Duration.ofSeconds(15);
        String clusterName = "";
        int paddingPercent = 50;

        Values() {}

        Values(Values other) {
            advertise = other.advertise;
            gateway = other.gateway;
            drainTimeout = other.drainTimeout;
            bufferLimit = other.bufferLimit;
            ports = other.ports;
            relay = other.relay;
            links = other.links;
            policyFile = other.policyFile;
            isSelfAssigning = other.isSelfAssigning;
            gracePeriod = other.gracePeriod;
            clusterName = other.clusterName;
            paddingPercent = other.paddingPercent;
        }
    }

    private NodeOptions(Values values) {
        this.values = values;
    }

    /**
     * Sets the egress rules, which control the external addresses that workloads can reach through the
     * {@linkplain EndpointOptions#gateway() egress gateway}.
     */
    public NodeOptions gateway(GatewayRules rules) {
        var next = new Values(values);
        next.gateway = Objects.requireNonNull(rules, "rules");
        return new NodeOptions(next);
    }

    /** Returns the egress rules of the node's gateways. */
    public GatewayRules gateway() {
        return values.gateway;
    }

    /**
     * Sets the drain timeout. When an endpoint, a network or the node is closed, it waits up to this long for peers to
     * acknowledge data still pending on closed {@linkplain Endpoint#socketFactory sockets}. Connections that take
     * longer are reset. The default of 5 seconds leaves time to send the resets before a container runtime kills the
     * process.
     *
     * @param timeout the maximum wait per {@code close} call; zero resets all connections immediately
     * @throws IllegalArgumentException if the timeout is negative
     */
    public NodeOptions drainTimeout(Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("drain timeout must not be negative: " + timeout);
        }
        var next = new Values(values);
        next.drainTimeout = timeout;
        return new NodeOptions(next);
    }

    /**
     * Returns the drain timeout, which limits how long {@code close} waits for peers to acknowledge pending socket
     * data.
     */
    public Duration drainTimeout() {
        return values.drainTimeout;
    }

    /**
     * Limits the total heap memory for the node's TCP buffers. The limit covers endpoint sockets, published ports and
     * egress gateways. The default is half of the JVM's maximum heap size, which is too high if several busy nodes
     * share a JVM.
     *
     * @param bytes the limit, from 256 KiB to 1 TiB
     * @throws IllegalArgumentException if the value is outside that range
     */
    public NodeOptions bufferLimit(long bytes) {
        return withBufferLimit(new BufferBudget(bytes).limit());
    }

    /**
     * Leaves more of the heap to the application, as an {@code Overlay} does: TCP buffers above the minimum size take at most
     * 1/16 of it, or 8 MiB if that is more. This option has no effect if {@link #bufferLimit(long)} is set.
     */
    public NodeOptions sharedHeap() {
        return values.bufferLimit == OWN_HEAP ? withBufferLimit(SHARED_HEAP) : this;
    }

    private NodeOptions withBufferLimit(long limit) {
        var next = new Values(values);
        next.bufferLimit = limit;
        return new NodeOptions(next);
    }

    /**
     * Makes the node independent of its networks' owners, as an {@code Overlay} is. It chooses addresses and virtual IPs
     * itself unless a live owner allocates them, and replaces them if they lose a conflict. Without a state file, the
     * networks that it creates have no owner. This option has no effect in a swarm.
     */
    public NodeOptions selfAssigning() {
        var next = new Values(values);
        next.isSelfAssigning = true;
        return new NodeOptions(next);
    }

    /** Returns whether the node is {@linkplain #selfAssigning independent} of its networks' owners. */
    public boolean isSelfAssigning() {
        return values.isSelfAssigning;
    }

    /**
     * Sets how long this node's connections through virtual IPs and published ports stay open after gossip has declared
     * their backend's node dead. A longer period survives longer outages, but clients of a host that has lost power wait
     * longer for their reset. The default is 15 seconds. A swarm's dispatcher heartbeat overrides it, if one is set.
     *
     * @throws IllegalArgumentException if the period is negative or longer than an hour
     */
    public NodeOptions gracePeriod(Duration period) {
        if (period.isNegative() || period.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("invalid grace period " + period + ": expected 0 to 1 hour");
        }
        var next = new Values(values);
        next.gracePeriod = period;
        return new NodeOptions(next);
    }

    /** Returns how long load-balanced connections to a failed node stay open. */
    public Duration gracePeriod() {
        return values.gracePeriod;
    }

    /**
     * Names the node's cluster. Nodes with different names never become peers, even if they have the same key. A node
     * without a name is compatible with any, so a name can be added in a rolling update. Case is ignored. This option has
     * no effect in a swarm.
     *
     * @throws IllegalArgumentException if the name would not be valid for a network
     */
    public NodeOptions clusterName(String name) {
        LegalName.check("cluster", name);
        var next = new Values(values);
        next.clusterName = name.toLowerCase(Locale.ROOT);
        return new NodeOptions(next);
    }

    /** Returns the name of the node's cluster, if it has been given one. */
    public Optional<String> clusterName() {
        return values.clusterName.isEmpty() ? Optional.empty() : Optional.of(values.clusterName);
    }

    /**
     * Limits the padding of encrypted datagrams. A worker that is the bottleneck pads those for one peer to equal lengths, because
     * Linux then sends them together, at a fraction of the cost. Where that does not raise the packet rate, as on a
     * full link, it pads only in short trials, and a worker with time to spare adds nothing. Use 0 if bytes
     * on the underlay cost more than CPU time. The default is 50.
     *
     * @param percent the most padding, relative to the bytes of the datagrams that are sent together, from 0 to 100
     * @throws IllegalArgumentException if the value is outside that range
     * @since 0.7.0
     */
    public NodeOptions padding(int percent) {
        if (percent < 0 || percent > 100) {
            throw new IllegalArgumentException("invalid padding of " + percent + " percent: expected 0 to 100");
        }
        var next = new Values(values);
        next.paddingPercent = percent;
        return new NodeOptions(next);
    }

    /**
     * Returns the {@linkplain #padding(int) limit on padding}, in percent.
     *
     * @since 0.7.0
     */
    public int padding() {
        return values.paddingPercent;
    }

    /** Sets whether the node may listen on free ports. The default is {@link PortPolicy#AUTO}. */
    public NodeOptions ports(PortPolicy policy) {
        var next = new Values(values);
        next.ports = Objects.requireNonNull(policy);
        return new NodeOptions(next);
    }

    /** Returns whether the node may listen on free ports. */
    public PortPolicy ports() {
        return values.ports;
    }

    /** Sets the limits on the traffic that the node relays between other members. */
    public NodeOptions relay(RelayOptions limits) {
        var next = new Values(values);
        next.relay = Objects.requireNonNull(limits);
        return new NodeOptions(next);
    }

    /** Returns the limits on the traffic that the node relays between other members. */
    public RelayOptions relay() {
        return values.relay;
    }

    /** Sets the TLS port and the proxy for the TCP links of nodes that cannot be dialed. */
    public NodeOptions links(LinkOptions settings) {
        var next = new Values(values);
        next.links = Objects.requireNonNull(settings);
        return new NodeOptions(next);
    }

    /** Returns the settings for TCP links. */
    public LinkOptions links() {
        return values.links;
    }

    /**
     * Stores the {@linkplain NetworkPolicies access policies} that the node sets or learns through gossip, so that they
     * guard its endpoints from their first packet after a restart. By default they are kept only in memory.
     *
     * <p>The file and its directory are created with the first rule. A write that fails is retried, and reported in
     * {@link OverlayNode#health}. A damaged file makes {@link OverlayNode#start} fail.
     *
     * @param file a file that no other node uses
     */
    public NodeOptions policyFile(Path file) {
        var next = new Values(values);
        next.policyFile = Objects.requireNonNull(file);
        return new NodeOptions(next);
    }

    /** Returns the file in which the node stores access policies, or empty if it stores none. */
    public Optional<Path> policyFile() {
        return Optional.ofNullable(values.policyFile);
    }

    BufferBudget newBufferBudget() {
        if (values.bufferLimit == SHARED_HEAP) {
            return BufferBudget.ofSharedHeap(Runtime.getRuntime().maxMemory());
        }
        return values.bufferLimit == OWN_HEAP ? BufferBudget.ofHeap() : new BufferBudget(values.bufferLimit);
    }

    /**
     * Sets the data-path address to advertise to other nodes, for a node behind a one-to-one NAT. Other nodes send to
     * this address and see it as the source address.
     */
    public NodeOptions advertise(String address) {
        IpAddress parsed = IpAddress.parse(address);
        InetAddress host = parsed.toInetAddress();
        if (host.isAnyLocalAddress() || host.isMulticastAddress()) {
            throw new IllegalArgumentException("cannot advertise " + parsed
                    + " as the data-path address: expected the unicast address of one host");
        }
        var next = new Values(values);
        next.advertise = parsed;
        return new NodeOptions(next);
    }

    /**
     * Returns the address at which other nodes reach a node's data path. The first of the following that applies is
     * used:
     * <ol>
     *   <li>The address set with {@link #advertise(String)}.
     *   <li>The advertised gossip address, if gossip and the data path listen on the same address and are therefore
     *       behind the same NAT.
     *   <li>The data-path address.
     * </ol>
     *
     * @return the address, or null if the configuration has no data-path address
     * @throws IllegalArgumentException if the data-path address and the advertised address have different IP versions
     */
    public @Nullable IpAddress reachedAt(NodeConfig config) {
        IpAddress dataPath = config.dataPath();
        if (dataPath == null) {
            return null;
        }
        if (values.advertise == null) {
            return withGossip(dataPath, config.gossip());
        }
        if (dataPath.isIpv4() != values.advertise.isIpv4()) {
            throw new IllegalArgumentException("node \"" + config.name() + "\": the data path is on " + dataPath
                    + " but is advertised as " + values.advertise + ": both addresses must have the same IP version");
        }
        return values.advertise;
    }

    private static IpAddress withGossip(IpAddress dataPath, @Nullable GossipConfig gossip) {
        if (gossip == null || gossip.advertise() == null) {
            return dataPath;
        }
        InetAddress listens = gossip.listen().address().getAddress();
        // getAddress() returns null for an unresolved host name
        InetAddress advertised = gossip.advertise().address().getAddress();
        return advertised != null
                        && dataPath.toInetAddress().equals(listens)
                        && IpAddress.of(advertised).isIpv4() == dataPath.isIpv4()
                ? IpAddress.of(advertised)
                : dataPath;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeOptions that
                && Objects.equals(values.advertise, that.values.advertise)
                && values.gateway.equals(that.values.gateway)
                && values.drainTimeout.equals(that.values.drainTimeout)
                && values.bufferLimit == that.values.bufferLimit
                && values.gracePeriod.equals(that.values.gracePeriod)
                && values.clusterName.equals(that.values.clusterName)
                && values.paddingPercent == that.values.paddingPercent
                && values.ports == that.values.ports
                && values.isSelfAssigning == that.values.isSelfAssigning
                && values.relay.equals(that.values.relay)
                && values.links.equals(that.values.links)
                && Objects.equals(values.policyFile, that.values.policyFile);
    }

    @Override
    public int hashCode() {
        return Objects.hash(
                values.advertise,
                values.gateway,
                values.drainTimeout,
                values.bufferLimit,
                values.ports,
                values.relay,
                values.links,
                values.policyFile,
                values.isSelfAssigning,
                values.gracePeriod,
                values.clusterName,
                values.paddingPercent);
    }

    @Override
    public String toString() {
        return "advertise " + (values.advertise == null ? "none" : values.advertise) + ", gateway " + values.gateway
                + ", drain timeout "
                + values.drainTimeout + (values.bufferLimit > 0 ? ", buffer limit " + values.bufferLimit : "")
                + (values.bufferLimit == SHARED_HEAP ? ", shared heap" : "")
                + (values.ports == PortPolicy.AUTO ? "" : ", ports " + values.ports)
                + (values.relay.equals(RelayOptions.DEFAULT) ? "" : ", relay " + values.relay)
                + (values.links.equals(LinkOptions.DEFAULT) ? "" : ", links: " + values.links)
                + (values.policyFile == null ? "" : ", policy file " + values.policyFile)
                + (values.gracePeriod.equals(DEFAULT.values.gracePeriod) ? "" : ", grace period " + values.gracePeriod)
                + (values.clusterName.isEmpty() ? "" : ", cluster " + values.clusterName)
                + (values.paddingPercent == DEFAULT.values.paddingPercent
                        ? ""
                        : ", padding " + values.paddingPercent + " %")
                + (values.isSelfAssigning ? ", self-assigning" : "");
    }
}

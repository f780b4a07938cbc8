package io.dunlin.swarm;

import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The specification of a new swarm network. The managers choose any setting that is not specified. Immutable; each
 * setter returns a modified copy. This is a class rather than a record so that settings can be added compatibly.
 */
public final class SwarmNetworkSpec {
    private final NetworkSpec network;
    private final List<Cidr> ranges;
    private final List<IpAddress> gateways;
    private final boolean isAttachable;
    private final boolean isIngress;
    private final int underlayMtu;
    private final SortedMap<String, String> labels;
    private final boolean allocatesIpv4;
    private final boolean hasMulticast;

    private SwarmNetworkSpec(
            NetworkSpec network,
            List<Cidr> ranges,
            List<IpAddress> gateways,
            boolean isAttachable,
            boolean isIngress,
            int underlayMtu,
            SortedMap<String, String> labels,
            boolean allocatesIpv4,
            boolean hasMulticast) {
        this.network = network;
        this.ranges = List.copyOf(ranges);
        this.gateways = List.copyOf(gateways);
        this.isAttachable = isAttachable;
        this.isIngress = isIngress;
        this.underlayMtu = underlayMtu;
        this.labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
        this.allocatesIpv4 = allocatesIpv4;
        this.hasMulticast = hasMulticast;
    }

    /** Returns the specification of an encrypted, attachable network with the given name. */
    public static SwarmNetworkSpec named(String name) {
        return of(NetworkSpec.named(name));
    }

    /**
     * Returns the specification of an attachable network with the VNI, subnets and other settings of a
     * {@link NetworkSpec}. The {@code NetworkSpec} must not set an MTU: use {@link #underlayMtu(int)} instead.
     */
    public static SwarmNetworkSpec of(NetworkSpec network) {
        if (network.mtu() != 0) {
            throw new IllegalArgumentException("network \"" + network.name()
                    + "\": cannot set the MTU of a swarm network: set the underlay MTU instead");
        }
        return new SwarmNetworkSpec(network, List.of(), List.of(), true, false, 0, new TreeMap<>(), false, false);
    }

    /** Encrypts all of the network's traffic between nodes, which is the default. */
    public SwarmNetworkSpec encrypted() {
        return with(network.encrypted());
    }

    /**
     * Sends and accepts plain VXLAN, as a kernel VXLAN peer requires. Anyone on the underlay can then read and forge the
     * network's traffic.
     *
     * @since 0.8.0
     */
    public SwarmNetworkSpec plaintext() {
        return with(network.plaintext());
    }

    /** Makes the network carry multicast and broadcast. */
    public SwarmNetworkSpec multicast() {
        return new SwarmNetworkSpec(
                network, ranges, gateways, isAttachable, isIngress, underlayMtu, labels, allocatesIpv4, true);
    }

    /** Adds a subnet. */
    public SwarmNetworkSpec subnet(String cidr) {
        return with(network.subnet(cidr));
    }

    /**
     * Gives the network an IPv4 subnet from the swarm's address pools if only an IPv6 subnet is specified. Otherwise
     * such a network has no IPv4.
     */
    public SwarmNetworkSpec allocateIpv4() {
        return new SwarmNetworkSpec(
                network, ranges, gateways, isAttachable, isIngress, underlayMtu, labels, true, hasMulticast);
    }

    private SwarmNetworkSpec with(NetworkSpec other) {
        return new SwarmNetworkSpec(
                other, ranges, gateways, isAttachable, isIngress, underlayMtu, labels, allocatesIpv4, hasMulticast);
    }

    /**
     * Restricts automatic address allocation to the given IP range within a subnet. Endpoints can still request
     * addresses outside the range.
     */
    public SwarmNetworkSpec range(String cidr) {
        var all = new ArrayList<>(ranges);
        all.add(Cidr.parse(cidr));
        return new SwarmNetworkSpec(
                network, all, gateways, isAttachable, isIngress, underlayMtu, labels, allocatesIpv4, hasMulticast);
    }

    /**
     * Sets the gateway address of the subnet that contains it, instead of the subnet's first address. Every node answers
     * DNS queries and pings at this address.
     */
    public SwarmNetworkSpec gateway(String address) {
        var all = new ArrayList<>(gateways);
        all.add(IpAddress.parse(address));
        return new SwarmNetworkSpec(
                network, ranges, all, isAttachable, isIngress, underlayMtu, labels, allocatesIpv4, hasMulticast);
    }

    /** Restricts the network to the swarm's tasks, so that no other endpoints can be attached. */
    public SwarmNetworkSpec notAttachable() {
        return new SwarmNetworkSpec(
                network, ranges, gateways, false, isIngress, underlayMtu, labels, allocatesIpv4, hasMulticast);
    }

    /** Makes this the ingress network, which carries the traffic of published ports. A swarm has only one. */
    public SwarmNetworkSpec ingress() {
        return new SwarmNetworkSpec(
                network, ranges, gateways, false, true, underlayMtu, labels, allocatesIpv4, hasMulticast);
    }

    /** Sets the underlay MTU that all nodes use for this network, overriding each node's own underlay MTU. */
    public SwarmNetworkSpec underlayMtu(int bytes) {
        return new SwarmNetworkSpec(
                network, ranges, gateways, isAttachable, isIngress, bytes, labels, allocatesIpv4, hasMulticast);
    }

    /** Adds a label, which is metadata for users and scripts. */
    public SwarmNetworkSpec label(String key, String value) {
        var all = new TreeMap<>(labels);
        all.put(key, value);
        return new SwarmNetworkSpec(
                network, ranges, gateways, isAttachable, isIngress, underlayMtu, all, allocatesIpv4, hasMulticast);
    }

    public NetworkSpec network() {
        return network;
    }

    /** Returns the IP ranges from which addresses are allocated automatically. */
    public List<Cidr> ranges() {
        return ranges;
    }

    /** Returns the gateway addresses that have been set. */
    public List<IpAddress> gateways() {
        return gateways;
    }

    /** Returns whether {@link #allocateIpv4} has been called. */
    public boolean allocatesIpv4() {
        return allocatesIpv4;
    }

    /** Returns whether the network carries multicast and broadcast. */
    public boolean hasMulticast() {
        return hasMulticast;
    }

    public boolean isAttachable() {
        return isAttachable;
    }

    public boolean isIngress() {
        return isIngress;
    }

    /** Returns the underlay MTU in bytes, or 0 if each node uses its own. */
    public int underlayMtu() {
        return underlayMtu;
    }

    public Map<String, String> labels() {
        return labels;
    }

    @Override
    public String toString() {
        return network + (isAttachable ? ", attachable" : "") + (isIngress ? ", ingress" : "")
                + (hasMulticast ? ", multicast" : "") + ", ranges " + ranges
                + (gateways.isEmpty() ? "" : ", gateways " + gateways) + ", underlay MTU " + underlayMtu + ", labels "
                + labels;
    }
}

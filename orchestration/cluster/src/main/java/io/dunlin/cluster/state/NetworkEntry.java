package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Subnet;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An overlay network in the cluster state, or a request to create one. Unspecified values are allocated when the
 * network is created.
 *
 * @param id the network's unique ID
 * @param name the network's name, which must be unique (case-insensitive)
 * @param vni the VXLAN network identifier; 0 to allocate one
 * @param subnets the subnets; if empty, one is allocated for each address family in the address pools
 * @param isEncrypted whether all traffic between nodes is encrypted
 * @param isAttachable whether users may attach endpoints; otherwise only the swarm's tasks can use the network
 * @param isIngress whether this is the ingress network, which carries traffic for published ports
 * @param mtu the underlay MTU; 0 to use each node's own MTU
 * @param hasMulticast whether the network carries multicast and broadcast; see {@link FeatureGate}
 * @param isPlaintext whether the network's creator has opted out of encryption. A network that is neither encrypted nor
 *     plaintext {@linkplain #awaitsEncryption awaits encryption}
 */
public record NetworkEntry(
        String id,
        String name,
        int vni,
        List<AddressPlan> subnets,
        boolean isEncrypted,
        boolean isInternal,
        boolean isAttachable,
        boolean isIngress,
        int mtu,
        SortedMap<String, String> labels,
        boolean hasMulticast,
        boolean isPlaintext) {
    /** In a request, this stands for an IPv4 subnet from the address pools. Requires {@link ClusterState#EXTENDED_LEVEL}. */
    public static final AddressPlan ANY_IPV4 = AddressPlan.of(Subnet.parse("0.0.0.0/0"));

    // The flags share one byte, which is the boolean isInternal in the oldest stored entries.
    private static final int INTERNAL = 1;
    private static final int MULTICAST = 2;
    private static final int PLAINTEXT = 4;

    /** The label that marks {@link #encryptedByDefault}. Unlike a new flag, a worker of version 0.7.0 can read it. */
    private static final String BY_DEFAULT = "io.dunlin.encrypted-by-default";

    public NetworkEntry {
        if (isEncrypted && isPlaintext) {
            throw new IllegalArgumentException("network " + name + " cannot be both encrypted and plaintext");
        }
        subnets = List.copyOf(subnets);
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    /** Creates a network without multicast that is not marked as plaintext. */
    public NetworkEntry(
            String id,
            String name,
            int vni,
            List<AddressPlan> subnets,
            boolean isEncrypted,
            boolean isInternal,
            boolean isAttachable,
            boolean isIngress,
            int mtu,
            SortedMap<String, String> labels) {
        this(id, name, vni, subnets, isEncrypted, isInternal, isAttachable, isIngress, mtu, labels, false, false);
    }

    /** Returns an attachable network whose VNI and subnets are allocated from the pools. */
    public static NetworkEntry of(String id, String name) {
        return new NetworkEntry(id, name, 0, List.of(), false, false, true, false, 0, new TreeMap<>());
    }

    public NetworkEntry ingress() {
        return new NetworkEntry(
                id, name, vni, subnets, isEncrypted, isInternal, false, true, mtu, labels, hasMulticast, isPlaintext);
    }

    public NetworkEntry multicast() {
        return new NetworkEntry(
                id,
                name,
                vni,
                subnets,
                isEncrypted,
                isInternal,
                isAttachable,
                isIngress,
                mtu,
                labels,
                true,
                isPlaintext);
    }

    public NetworkEntry encrypted() {
        return new NetworkEntry(
                id, name, vni, subnets, true, isInternal, isAttachable, isIngress, mtu, labels, hasMulticast, false);
    }

    /** Encrypts a network whose creator has not asked for that. */
    public NetworkEntry encryptedByDefault() {
        var marked = new TreeMap<>(labels);
        marked.put(BY_DEFAULT, "");
        return new NetworkEntry(
                id, name, vni, subnets, true, isInternal, isAttachable, isIngress, mtu, marked, hasMulticast, false);
    }

    public boolean isEncryptedByDefault() {
        return isEncrypted && labels.containsKey(BY_DEFAULT);
    }

    /** Returns the labels that the network's creator has set. */
    public SortedMap<String, String> ownLabels() {
        var own = new TreeMap<>(labels);
        own.remove(BY_DEFAULT, "");
        return Collections.unmodifiableSortedMap(own);
    }

    /** Opts out of encryption. Requires {@link ClusterState#ENCRYPTED_LEVEL}. */
    public NetworkEntry plaintext() {
        return new NetworkEntry(
                id, name, vni, subnets, false, isInternal, isAttachable, isIngress, mtu, labels, hasMulticast, true);
    }

    /**
     * Returns whether the network is unencrypted only because that was the default until version 0.7.0. Raising the swarm
     * to {@link ClusterState#ENCRYPTED_LEVEL} encrypts it.
     */
    public boolean awaitsEncryption() {
        return !isEncrypted && !isPlaintext;
    }

    /** Returns whether a subnet has its own gateway address, which nodes below format level 7 would ignore. */
    boolean hasCustomGateway() {
        return subnets.stream().anyMatch(plan -> plan.gateway() != null);
    }

    boolean hasNameOf(NetworkEntry other) {
        return name.equalsIgnoreCase(other.name);
    }

    /** Returns whether a request for another network names this network's VNI, or a subnet that overlaps one of its. */
    public boolean conflictsWith(NetworkEntry requested) {
        return requested.vni == vni
                || subnets.stream()
                        .anyMatch(own -> requested.subnets.stream()
                                .anyMatch(other -> !other.equals(ANY_IPV4)
                                        && other.subnet().overlaps(own.subnet())));
    }

    public NetworkEntry withAllocation(int otherVni, List<AddressPlan> otherSubnets) {
        return new NetworkEntry(
                id,
                name,
                otherVni,
                otherSubnets,
                isEncrypted,
                isInternal,
                isAttachable,
                isIngress,
                mtu,
                labels,
                hasMulticast,
                isPlaintext);
    }

    public byte[] toBytes() {
        var out = new ByteWriter();
        write(out);
        return out.toBytes();
    }

    void write(ByteWriter out) {
        out.string(id)
                .string(name)
                .int32(vni)
                .list(subnets, IpamFormat::write)
                .bool(isEncrypted)
                .octet((isInternal ? INTERNAL : 0) | (hasMulticast ? MULTICAST : 0) | (isPlaintext ? PLAINTEXT : 0))
                .bool(isAttachable)
                .bool(isIngress)
                .int32(mtu)
                .stringMap(labels);
    }

    /** Parses the output of {@link #toBytes}. */
    public static NetworkEntry read(ByteReader in) {
        String id = in.string();
        String name = in.string();
        int vni = in.int32();
        List<AddressPlan> subnets = in.list(IpamFormat::read);
        boolean isEncrypted = in.bool();
        int flags = in.octet();
        if (flags > (INTERNAL | MULTICAST | (isEncrypted ? 0 : PLAINTEXT))) {
            throw new MalformedBytesException("invalid network flags " + flags);
        }
        return new NetworkEntry(
                id,
                name,
                vni,
                subnets,
                isEncrypted,
                (flags & INTERNAL) != 0,
                in.bool(),
                in.bool(),
                in.int32(),
                in.stringMap(),
                (flags & MULTICAST) != 0,
                (flags & PLAINTEXT) != 0);
    }
}

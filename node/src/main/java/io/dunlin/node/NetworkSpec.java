package io.dunlin.node;

import io.dunlin.lb.internal.LegalName;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The specification of an overlay network. Immutable; each setter returns a modified copy.
 *
 * @param name the network's name
 * @param vni the VXLAN network identifier, which must be the same on all nodes. If null, it is inherited from the
 *     cluster's existing network with this name. If there is no such network, it is allocated from the VNI pool
 * @param subnets the subnets, at most one per IP version. The first host address of each is the gateway address, unless a
 *     swarm defines another; see {@link OverlayNetwork#gateways}. If empty, the subnets are inherited from the cluster's existing network with this name.
 *     If there is no such network, they are allocated from the address pools ({@link PoolsConfig})
 * @param encryption whether packets are encrypted on the underlay and unencrypted ones are dropped; must be the same
 *     on all nodes. A specification without a VNI or subnet inherits encryption from an existing network, but never
 *     plaintext
 * @param isInternal whether external DNS names are reported as nonexistent instead of being resolved upstream. A node
 *     that joins an internal network inherits this setting
 * @param mtu the maximum size of an inner IP packet in bytes, or 0 to derive it from the underlay MTU. The MTU must be
 *     the same on all nodes
 */
public record NetworkSpec(
        String name, @Nullable Vni vni, List<Cidr> subnets, Encryption encryption, boolean isInternal, int mtu) {
    /** The lowest VNI that is allocated automatically. Docker's overlay driver uses the same value. */
    public static final int FIRST_VNI = 4096;

    /**
     * The minimum number of host bits in a subnet: enough for the network address, the gateway, one endpoint and the
     * IPv4 broadcast address.
     */
    static final int MIN_HOST_BITS = 2;

    /**
     * What a specification says about encryption.
     *
     * @since 0.8.0
     */
    public enum Encryption {
        /** Encrypted, except on a {@linkplain NodeConfig#plaintext plaintext} node, or one on loopback that has no keys. */
        DEFAULT,
        /** Encrypted on every node. */
        REQUIRED,
        /** Plain VXLAN. */
        PLAINTEXT,
        /** What a node on loopback that has no keys makes of {@link #DEFAULT}: plain VXLAN that never leaves the host. */
        LOOPBACK
    }

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public NetworkSpec {
        LegalName.check("network", name);
        subnets = List.copyOf(subnets);
        Objects.requireNonNull(encryption, "encryption");
        if (mtu != 0 && (mtu < 576 || mtu > 65_535)) {
            throw new IllegalArgumentException("network \"" + name + "\": invalid MTU " + mtu
                    + ": expected 576 to 65535 (at least 1280 with IPv6), or 0 to derive it from the underlay");
        }
        for (Cidr subnet : subnets) {
            int maxPrefix = subnet.base().bits() - MIN_HOST_BITS;
            if (subnet.prefix() > maxPrefix) {
                throw new IllegalArgumentException("network \"" + name + "\": subnet " + subnet
                        + " is too small for a gateway and an endpoint: expected a prefix of at most /" + maxPrefix);
            }
            if (!subnet.base().isIpv4() && mtu != 0 && mtu < 1280) {
                throw new IllegalArgumentException("network \"" + name + "\": MTU " + mtu
                        + " is below the IPv6 minimum of 1280 (subnet " + subnet + ")");
            }
        }
        if (subnets.size() > 2
                || subnets.size() == 2
                        && subnets.get(0).base().isIpv4()
                                == subnets.get(1).base().isIpv4()) {
            throw new IllegalArgumentException("network \"" + name + "\": invalid subnets " + subnets
                    + ": expected at most one of each IP version");
        }
    }

    /** Creates the specification of a network whose encryption has been decided. */
    public NetworkSpec(
            String name, @Nullable Vni vni, List<Cidr> subnets, boolean isEncrypted, boolean isInternal, int mtu) {
        this(name, vni, subnets, isEncrypted ? Encryption.REQUIRED : Encryption.PLAINTEXT, isInternal, mtu);
    }

    /** Returns a specification for an encrypted network whose VNI, subnets and MTU are chosen automatically. */
    public static NetworkSpec named(String name) {
        return new NetworkSpec(name, null, List.of(), Encryption.DEFAULT, false, 0);
    }

    /** Sets the VXLAN network identifier. */
    public NetworkSpec vni(int vni) {
        return new NetworkSpec(name, new Vni(vni), subnets, encryption, isInternal, mtu);
    }

    /** Adds a subnet. */
    public NetworkSpec subnet(String cidr) {
        var all = new ArrayList<>(subnets);
        all.add(Cidr.parse(cidr));
        return new NetworkSpec(name, vni, all, encryption, isInternal, mtu);
    }

    /**
     * Encrypts the network even on a {@linkplain NodeConfig#plaintext plaintext} node, or on loopback. Elsewhere, that is
     * the default. To reach others, a node needs the cluster's {@linkplain NodeConfig#keyFile key}, unless it belongs to a
     * swarm or has {@linkplain OverlayNode#associate static security associations}.
     */
    public NetworkSpec encrypted() {
        return new NetworkSpec(name, vni, subnets, Encryption.REQUIRED, isInternal, mtu);
    }

    /**
     * Sends and accepts plain VXLAN, as a kernel VXLAN peer requires. Anyone on the underlay can then read and forge the
     * network's traffic.
     *
     * @since 0.8.0
     */
    public NetworkSpec plaintext() {
        return new NetworkSpec(name, vni, subnets, Encryption.PLAINTEXT, isInternal, mtu);
    }

    /** Returns whether the network is encrypted. {@link OverlayNetwork#spec} tells what a node has made of the default. */
    public boolean isEncrypted() {
        return !isPlaintext();
    }

    /**
     * Returns whether the network sends and accepts plain VXLAN.
     *
     * @since 0.8.0
     */
    public boolean isPlaintext() {
        return encryption == Encryption.PLAINTEXT || encryption == Encryption.LOOPBACK;
    }

    /** Makes the network internal: DNS queries for external names are not forwarded upstream. */
    public NetworkSpec internal() {
        return new NetworkSpec(name, vni, subnets, encryption, true, mtu);
    }

    /**
     * Sets the overlay MTU, which is the maximum size of an inner IP packet. If 0, it is derived from the underlay MTU.
     */
    public NetworkSpec mtu(int bytes) {
        return new NetworkSpec(name, vni, subnets, encryption, isInternal, bytes);
    }

    /**
     * Returns whether the specification is complete, that is, has both a VNI and a subnet. Missing values are copied
     * from the cluster's existing network with the same name, or allocated from the VNI and subnet pools.
     */
    public boolean isComplete() {
        return vni != null && !subnets.isEmpty();
    }

    /** Returns the subnet that contains {@code address}, if any. */
    public Optional<Cidr> subnetOf(IpAddress address) {
        return subnets.stream().filter(subnet -> subnet.contains(address)).findFirst();
    }
}

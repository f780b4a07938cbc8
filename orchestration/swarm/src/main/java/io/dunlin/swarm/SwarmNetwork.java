package io.dunlin.swarm;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;

/**
 * A snapshot of a swarm network's state. Only the library implements this interface, and later versions may add
 * methods.
 */
public interface SwarmNetwork {
    String id();

    /** Returns the network's name, which is unique in the swarm, ignoring case. */
    String name();

    int vni();

    List<Cidr> subnets();

    /** Returns the gateway address of each subnet, in the same order. */
    List<IpAddress> gateways();

    /** Returns the parts of the subnets to which automatic address allocation is restricted, if any. */
    List<Cidr> ranges();

    boolean isEncrypted();

    /**
     * Returns whether the network is encrypted although its creator has not asked for that.
     *
     * @since 0.8.0
     */
    boolean isEncryptedByDefault();

    /**
     * Returns whether the network has {@linkplain SwarmNetworkSpec#plaintext opted out} of encryption.
     *
     * @since 0.8.0
     */
    boolean isPlaintext();

    boolean isInternal();

    /** Returns whether the network carries multicast and broadcast. */
    boolean hasMulticast();

    /** Returns whether endpoints other than tasks may be attached. */
    boolean isAttachable();

    /** Returns whether this is the ingress network, which carries the traffic of published ports. */
    boolean isIngress();

    /** Returns the network's underlay MTU in bytes, or 0 if each node uses its own underlay MTU. */
    int underlayMtu();

    Map<String, String> labels();

    /** Returns the endpoints that have an address in this network, across all nodes. */
    List<Attached> attached();

    /** Returns the network's revision. A network cannot be changed. */
    Revision revision();

    /** An endpoint and the addresses allocated to it. */
    interface Attached {
        /** Returns the name of the endpoint's node. */
        String node();

        String endpoint();

        List<IpAddress> addresses();
    }
}

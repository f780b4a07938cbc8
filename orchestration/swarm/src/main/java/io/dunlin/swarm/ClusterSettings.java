package io.dunlin.swarm;

import io.dunlin.ipam.IpamConfig;
import java.time.Duration;
import java.util.List;

/**
 * A snapshot of the settings that apply to a whole swarm. It contains nothing confidential. Only the library implements
 * this interface, and later versions may add methods.
 */
public interface ClusterSettings {
    /** Returns the address pools from which subnets are allocated. */
    IpamConfig pools();

    /** Returns the default UDP port of the nodes' data path. */
    int dataPathPort();

    /** Returns the validity period of newly issued node certificates. */
    Duration certificateLifetime();

    /** Returns the {@linkplain Swarm#setDispatcherHeartbeat dispatcher heartbeat}. */
    Duration dispatcherHeartbeat();

    /** Returns the root CA certificates in PEM format: one, or during a CA rotation the old one and the new one. A {@link MemorySwarm} has none. */
    List<String> rootCertificates();

    /** Returns whether a CA rotation has been started and is not complete. */
    boolean isRotatingRoot();

    /** Returns the IDs of the nodes for which a CA rotation is still waiting. */
    List<String> uncertifiedNodes();
}

package io.dunlin.node;

import io.dunlin.node.keys.NodeEncryption;
import io.dunlin.node.services.EndpointHealth;
import io.dunlin.node.services.HealthChecks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The networks that a node takes part in, in the order they were made. Under the node's lock. */
final class NodeNetworks {
    private final NodeContext node;
    private final NodeSockets sockets;
    private final NodeEncryption encryption;
    private final Map<String, OverlayNetwork> networks = new LinkedHashMap<>();

    NodeNetworks(NodeContext node, NodeSockets sockets) {
        this.node = node;
        this.sockets = sockets;
        this.encryption = new NodeEncryption(node.name(), node.config().aead(), node.dataPaths(), this::isEncrypting);
    }

    /** Needs no lock. */
    NodeSockets sockets() {
        return sockets;
    }

    NodeEncryption encryption() {
        return encryption;
    }

    /** Whether the node takes part in an encrypted network. */
    boolean isEncrypting() {
        return networks.values().stream().anyMatch(network -> network.spec().isEncrypted());
    }

    List<OverlayNetwork> all() {
        return List.copyOf(networks.values());
    }

    /** @throws IllegalStateException if the node takes part in a network of that name or VNI */
    void requireNew(NetworkSpec spec) {
        for (OverlayNetwork other : networks.values()) {
            if (other.spec().name().equals(spec.name())) {
                throw new IllegalStateException(
                        "node \"" + node.name() + "\" has a network \"" + spec.name() + "\" already");
            }
            if (other.vni().equals(spec.vni())) {
                throw new IllegalStateException("network \"" + spec.name() + "\": VNI " + spec.vni()
                        + " is taken by network \"" + other.spec().name() + "\"");
            }
        }
    }

    /**
     * Takes part in a network, with what is known of it. Inside a {@linkplain NodeContext#change change}.
     *
     * @param spec that lacks nothing, and is new
     */
    OverlayNetwork add(NetworkSpec spec) {
        var network = new OverlayNetwork(
                node,
                this,
                spec,
                NetworkMtu.of(spec, node.underlayMtu(), node.dataPath().isIpv4()));
        if (spec.isEncrypted()) {
            var _ = encryption.engine(); // before anything is done: this machine may lack the one that was asked for
        }
        networks.put(spec.name(), network);
        if (spec.isEncrypted()) {
            adoptDerived(spec);
        }
        node.peers().opened(network.vni(), network.addresses());
        node.names().opened(network.vni(), network.plan().gateways());
        node.gateway().opened(network.vni(), network.spec().subnets());
        node.route(network.plan()::writeRoutes);
        node.services().opened(network.vni(), network.zone(), network.addresses());
        return network;
    }

    /** A node that had no encrypted network may know its cluster's keys already. */
    private void adoptDerived(NetworkSpec spec) {
        try {
            encryption.adopt();
        } catch (IOException e) {
            networks.remove(spec.name());
            throw new IllegalStateException("network \"" + spec.name() + "\": " + e.getMessage(), e);
        }
    }

    /** It is closed. */
    void forget(OverlayNetwork network) {
        networks.remove(network.spec().name(), network);
    }

    /** Elder services than those of this node may have been heard of. Inside a {@linkplain NodeContext#change change}. */
    void reviseServices() {
        networks.values().forEach(network -> network.services().revise());
    }

    /** Which backends here are to be asked whether they serve may be others now. Inside a {@linkplain NodeContext#change change}. */
    void reviseHealth(HealthChecks health) {
        var asked = new HashMap<EndpointHealth, HealthCheck>();
        networks.values().forEach(network -> network.services().reviseHealth(asked));
        health.revise(asked);
    }

    /**
     * Closes all, the last one first.
     *
     * @throws IOException if one could not be closed as it should; all are closed
     */
    void close() throws IOException {
        IOException failure = null;
        for (OverlayNetwork network : new ArrayList<>(networks.values()).reversed()) {
            try {
                network.closeWithoutDraining();
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}

package io.dunlin.node;

import io.dunlin.node.packet.NodeEncryption;
import io.dunlin.node.state.services.EndpointHealth;
import io.dunlin.node.state.services.HealthChecks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The networks that a node is attached to, in creation order. Guarded by the node's lock. */
final class NodeNetworks {
    private final NodeContext node;
    private final NodeSockets sockets;
    private final NodeEncryption encryption;
    private final Map<String, OverlayNetwork> networks = new LinkedHashMap<>();
    private boolean hasEncryptedPaths;

    private volatile List<OverlayNetwork> snapshot = List.of();

    NodeNetworks(NodeContext node, NodeSockets sockets) {
        this.node = node;
        this.sockets = sockets;
        this.encryption = new NodeEncryption(node.name(), node.config().aead(), node.dataPaths(), this::isEncrypting);
    }

    /** Returns the node's socket stacks. The caller need not hold the lock. */
    NodeSockets sockets() {
        return sockets;
    }

    NodeEncryption encryption() {
        return encryption;
    }

    /** Installs the cluster's keys from now on, because a path needs them for plain networks too. */
    void encryptPaths() throws IOException {
        hasEncryptedPaths = true;
        encryption.install();
    }

    /** Returns whether the node is attached to an encrypted network, or has had a path that is not direct. */
    boolean isEncrypting() {
        return hasEncryptedPaths
                || networks.values().stream().anyMatch(network -> network.spec().isEncrypted());
    }

    List<OverlayNetwork> all() {
        return List.copyOf(networks.values());
    }

    /** Returns the networks that have been set up completely. The caller need not hold the node's lock. */
    List<OverlayNetwork> snapshot() {
        return snapshot;
    }

    /**
     * Checks that the network's name and VNI are not in use on this node.
     *
     * @throws IllegalStateException if the node is already attached to a network with that name or VNI
     */
    void requireNew(NetworkSpec spec) {
        for (OverlayNetwork other : networks.values()) {
            if (other.spec().name().equals(spec.name())) {
                throw new IllegalStateException(
                        "node \"" + node.name() + "\" already has a network \"" + spec.name() + "\"");
            }
            if (other.vni().equals(spec.vni())) {
                throw new IllegalStateException("network \"" + spec.name() + "\": VNI " + spec.vni()
                        + " is already used by network \"" + other.spec().name() + "\"");
            }
        }
    }

    /**
     * Attaches the node to a network, and applies the endpoints and services that gossip has already delivered for that
     * network. Must be called inside {@link NodeContext#change}.
     *
     * @param spec the complete specification of a network that the node is not yet attached to
     * @throws IllegalStateException if the network lacks one of the requested options
     */
    OverlayNetwork add(NetworkSpec spec, NetworkOptions requested) {
        if (requested.hasMulticast() && !node.addresses().options(spec.name()).hasMulticast()) {
            throw new IllegalStateException("network \"" + spec.name() + "\" exists without multicast, which cannot be"
                    + " enabled later: omit the option, or create another network with it");
        }
        var network = new OverlayNetwork(
                node,
                this,
                spec,
                NetworkMtu.of(spec, node.underlayMtu(), node.dataPath().isIpv4()));
        if (spec.isEncrypted()) {
            var _ = encryption.engine(); // fail early if the configured engine is not available on this machine
        }
        networks.put(spec.name(), network);
        if (spec.isEncrypted()) {
            installClusterKeys(spec);
        }
        node.peers().opened(network.vni(), network.addresses());
        node.identities()
                .opened(
                        network.vni(),
                        network.addresses(),
                        (endpoint, host, services, labels, addresses, isGranted) ->
                                new Caller(endpoint, host, spec, services, labels, addresses, isGranted));
        node.names().opened(network.vni(), network.plan().gateways());
        node.gateway().opened(network.vni(), network.spec().subnets());
        node.multicast().opened(network);
        node.route(network.plan()::writeRoutes);
        node.services().opened(network.vni(), network.zone(), network.addresses());
        network.policies().open();
        snapshot = all();
        return network;
    }

    /** Installs the cluster's keys, which the node may have received before it had an encrypted network. */
    private void installClusterKeys(NetworkSpec spec) {
        try {
            encryption.install();
        } catch (IOException e) {
            networks.remove(spec.name());
            throw new IllegalStateException("network \"" + spec.name() + "\": " + e.getMessage(), e);
        }
    }

    /** Removes a network that has been closed. */
    void remove(OverlayNetwork network) {
        networks.remove(network.spec().name(), network);
        node.dataPaths().recentFlows().forget(network.vni().value());
        snapshot = all();
    }

    /**
     * Resolves duplicate service definitions. If another node created the same service earlier, the local service
     * adopts that older definition. Must be called inside {@link NodeContext#change}.
     */
    void adoptOlderServices() {
        networks.values().forEach(network -> network.services().adoptOlderDefinitions());
    }

    /** Recomputes which local backends are health-checked. Must be called inside {@link NodeContext#change}. */
    void updateHealthChecks(HealthChecks health) {
        var checks = new HashMap<EndpointHealth, HealthCheck>();
        networks.values().forEach(network -> network.services().backends().collectHealthChecks(checks));
        health.update(checks);
    }

    /**
     * Closes all networks in reverse creation order.
     *
     * @throws IOException if closing a network failed; the others are still closed
     */
    void close() throws IOException {
        IOException failure = null;
        for (OverlayNetwork network : new ArrayList<>(networks.values()).reversed()) {
            network.endpoints().forEach(network.node().multicast()::keepDevice);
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

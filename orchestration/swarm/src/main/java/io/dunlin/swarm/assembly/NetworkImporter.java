package io.dunlin.swarm.assembly;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.Endpoint;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Imports a formerly standalone node's state into the swarm that it has joined. Endpoint addresses are imported on any
 * node; networks are imported only on a manager.
 */
record NetworkImporter(ClusterMember membership, Host host, Consumer<String> log) {
    private static final PrintableLog LOG = PrintableLog.of(NetworkImporter.class);

    void importState(OverlayNode node) throws IOException {
        for (OverlayNetwork network : node.networks()) {
            importNetwork(network, isPlaintext(node, network));
            Optional<String> networkId = idOf(network.spec().name());
            if (networkId.isPresent()) {
                for (Endpoint endpoint : network.endpoints()) {
                    importState(networkId.get(), endpoint);
                }
            }
        }
    }

    /**
     * Returns the network's ID, or empty if the swarm does not have the network yet. In that case, the network's
     * endpoints wait until it is created.
     */
    private Optional<String> idOf(String network) throws IOException {
        try {
            return Optional.of(membership.network(network).id());
        } catch (RejectedException e) {
            return Optional.empty();
        }
    }

    /** A node on loopback leaves its networks unencrypted without having been told to, which a swarm must not inherit. */
    private static boolean isPlaintext(OverlayNode node, OverlayNetwork network) {
        IpAddress dataPath = node.config().dataPath();
        boolean isOnLoopback = dataPath != null && dataPath.toInetAddress().isLoopbackAddress();
        return network.spec().isPlaintext() && (node.config().isPlaintext() || !isOnLoopback);
    }

    private void importNetwork(OverlayNetwork network, boolean isPlaintext) throws IOException {
        NetworkSpec spec = network.spec();
        List<AddressPlan> subnets = spec.subnets().stream()
                .map(subnet -> AddressPlan.of(Subnet.parse(subnet.toString())))
                .toList();
        var entry = new NetworkEntry(
                Identifiers.next(host.random()),
                spec.name(),
                spec.vni() == null ? 0 : spec.vni().value(),
                subnets,
                !isPlaintext,
                spec.isInternal(),
                true,
                false,
                0,
                new TreeMap<>(),
                network.options().hasMulticast(),
                isPlaintext);
        logRejection("network " + spec.name(), membership.change(new Command.CreateNetwork(entry)));
    }

    /** @param network the network's ID in the swarm */
    private void importState(String network, Endpoint endpoint) throws IOException {
        logRejection(
                "the addresses of endpoint " + endpoint.spec().name(),
                membership.change(new Command.Attach(
                        network,
                        membership.node(),
                        endpoint.spec().name(),
                        endpoint.spec().addresses().stream()
                                .map(IpamAddresses::address)
                                .toList())));
    }

    /**
     * Logs a rejected import. A rejection is not fatal. If a network is rejected, the node waits for it to be created
     * in the swarm. If an endpoint's addresses are rejected, new ones are allocated.
     */
    private void logRejection(String what, Outcome outcome) {
        if (outcome instanceof Outcome.Rejected(var reason, var text) && reason != Outcome.Reason.EXISTS) {
            LOG.warn(log, what + " could not be imported into the swarm: " + text);
        }
    }
}

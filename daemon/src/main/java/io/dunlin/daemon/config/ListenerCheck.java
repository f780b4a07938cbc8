package io.dunlin.daemon.config;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.NodeConfig;
import io.dunlin.overlay.input.BadInput;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Detects port conflicts between the listeners of one node. Without this check, a conflict would be reported at startup
 * only as "Address already in use".
 */
public final class ListenerCheck {
    private record Listener(String name, HostPort address) {
        boolean collidesWith(Listener other) {
            InetAddress own = address.address().getAddress(); // null if the host is an unresolved name
            InetAddress others = other.address.address().getAddress();
            boolean isSameHost = own == null || others == null
                    ? address.host().equalsIgnoreCase(other.address.host())
                    : own.equals(others) || covers(own, others) || covers(others, own);
            return address.port() != 0 && address.port() == other.address.port() && isSameHost;
        }

        private static boolean covers(InetAddress wildcard, InetAddress address) {
            return wildcard.isAnyLocalAddress() && wildcard.getAddress().length >= address.getAddress().length;
        }
    }

    private ListenerCheck() {}

    /**
     * Checks that no two listeners of a node use the same address and port.
     *
     * @param tls the TLS port for links, which may be set without a configuration file
     * @param plan the node's configuration, or empty if it has no configuration file
     * @throws BadInput if two listeners conflict; the message names both
     */
    public static void check(
            Optional<HostPort> metrics, Optional<HostPort> ui, Optional<HostPort> tls, Optional<NodePlan> plan) {
        var tcp = new ArrayList<Listener>();
        tls.ifPresent(address -> tcp.add(new Listener("TLS links", address)));
        metrics.ifPresent(address -> tcp.add(new Listener("metrics", address)));
        ui.ifPresent(address -> tcp.add(new Listener("ui", address)));
        NodeConfig node = plan.map(NodePlan::node).orElse(null);
        GossipConfig gossip = node == null ? null : node.gossip();
        if (node != null && gossip != null) {
            var ofGossip = new Listener("gossip", gossip.listen());
            tcp.add(ofGossip);
            var dataPath = new HostPort(String.valueOf(node.dataPath()), node.port());
            check("UDP", List.of(new Listener("the data path", dataPath), ofGossip));
        }
        check("TCP", tcp);
    }

    private static void check(String protocol, List<Listener> listeners) {
        for (int i = 0; i < listeners.size(); i++) {
            Listener one = listeners.get(i);
            for (Listener other : listeners.subList(0, i)) {
                if (one.collidesWith(other)) {
                    throw new BadInput(other.name() + " and " + one.name() + " both listen on " + protocol + " port "
                            + one.address().port() + ": use a different port for each");
                }
            }
        }
    }
}

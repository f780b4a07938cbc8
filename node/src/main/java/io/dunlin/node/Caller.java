package io.dunlin.node;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The endpoint behind an overlay address, as returned by {@link OverlayNetwork#caller(java.net.SocketAddress)}. Nodes
 * drop every packet whose source address does not belong to its sender, so a server can authorize a client by these
 * properties.
 *
 * <p>Immutable: an instance describes the endpoint at the time of the lookup. This class is not a record, so that
 * properties can be added without breaking compatibility.
 */
public final class Caller {
    private final String endpoint;
    private final String node;
    private final String network;
    private final List<String> services;
    private final Map<String, String> labels;
    private final List<IpAddress> addresses;
    private final boolean isEncrypted;
    private final boolean isVerified;

    Caller(
            String endpoint,
            String node,
            NetworkSpec network,
            List<String> services,
            Map<String, String> labels,
            List<IpAddress> addresses,
            boolean isGranted) {
        this.endpoint = endpoint;
        this.node = node;
        this.network = network.name();
        this.services = List.copyOf(services);
        this.labels = Map.copyOf(labels);
        this.addresses = List.copyOf(addresses);
        this.isEncrypted = network.isEncrypted();
        this.isVerified = isGranted && isEncrypted;
    }

    /** Returns the endpoint's name. Endpoints on different nodes may have the same name. */
    public String endpoint() {
        return endpoint;
    }

    /** Returns the name of the endpoint's node, or an empty string for a {@linkplain RemoteSpec static} endpoint. */
    public String node() {
        return node;
    }

    /** Returns the name of the endpoint's network. */
    public String network() {
        return network;
    }

    /**
     * Returns the lower-case names of the services that the endpoint is a backend of, whether it is starting, healthy,
     * unhealthy or draining.
     */
    public List<String> services() {
        return services;
    }

    /** Returns whether the endpoint is a backend of the given service, ignoring case. */
    public boolean isService(String service) {
        for (int i = 0; i < services.size(); i++) {
            if (services.get(i).equalsIgnoreCase(service)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the endpoint's {@linkplain EndpointOptions#label own labels} and, in a swarm, the labels of its services.
     * If both have the same key, the service's value is used.
     */
    public Map<String, String> labels() {
        return labels;
    }

    /** Returns the endpoint's addresses in this network. */
    public List<IpAddress> addresses() {
        return addresses;
    }

    /**
     * Returns whether the network is encrypted, so that every packet from another node is authenticated. In a plain
     * network, an attacker who can forge packets on the underlay can impersonate any endpoint of another node.
     */
    public boolean isEncrypted() {
        return isEncrypted;
    }

    /**
     * Returns whether a swarm's managers vouch for this identity, so that no other node can forge it. That requires an
     * encrypted network, a task or a node with a scoped token, and a key exchange that the endpoint's node has signed,
     * unless the endpoint is local. The holder of a scoped token chooses the {@linkplain #endpoint() name} itself, so
     * authorize by {@linkplain #isService service} or {@linkplain #labels() label}. Always false without a swarm.
     */
    public boolean isVerified() {
        return isVerified;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Caller that
                && endpoint.equals(that.endpoint)
                && node.equals(that.node)
                && network.equals(that.network)
                && services.equals(that.services)
                && labels.equals(that.labels)
                && addresses.equals(that.addresses)
                && isEncrypted == that.isEncrypted
                && isVerified == that.isVerified;
    }

    @Override
    public int hashCode() {
        return Objects.hash(endpoint, node, network, services, labels, addresses, isEncrypted, isVerified);
    }

    @Override
    public String toString() {
        return "endpoint " + endpoint
                + (node.isEmpty() ? " (static)" : " on node " + node)
                + " in network " + network
                + (services.isEmpty() ? "" : ", services " + services)
                + (labels.isEmpty() ? "" : ", labels " + new TreeMap<>(labels))
                + (isEncrypted ? ", encrypted" : "")
                + (isVerified ? ", verified" : "");
    }
}

package io.dunlin.node;

import io.dunlin.lb.Backend;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;

/**
 * A snapshot of a service, as seen by one node.
 *
 * @param spec the specification, including the allocated virtual IPs
 * @param maker the node that created the service
 * @param nodes the live nodes that announce the service. In a swarm of more than 32 nodes, other nodes need not announce
 *     a service of the managers; use {@code SwarmService.nodes()} there
 * @param backends the service's backends, sorted by name
 */
public record ServiceStatus(ServiceSpec spec, String maker, List<String> nodes, List<BackendStatus> backends) {
    /** Creates a snapshot with copies of the lists. */
    public ServiceStatus {
        nodes = List.copyOf(nodes);
        backends = List.copyOf(backends);
    }

    /**
     * A snapshot of one backend of a service.
     *
     * @param name the endpoint's name
     * @param node the node that hosts the endpoint
     * @param addresses the endpoint's addresses, at most one per IP version
     * @param weight the backend's relative share of new flows
     * @param state whether the backend receives new flows and keeps existing ones
     * @param flows the number of flows to this backend from clients on the queried node
     */
    public record BackendStatus(
            String name, String node, List<IpAddress> addresses, int weight, Backend.State state, int flows) {
        /** Creates a snapshot with a copy of the address list. */
        public BackendStatus {
            addresses = List.copyOf(addresses);
        }
    }
}

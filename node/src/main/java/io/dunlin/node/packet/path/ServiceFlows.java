package io.dunlin.node.packet.path;

import io.dunlin.lb.FlowTable;
import io.dunlin.lb.ServiceTable;
import io.dunlin.node.packet.flows.RecentFlows;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.state.services.Isolation;
import io.dunlin.node.state.services.ServedNetworks;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The load-balancing state that the workers of a node share.
 *
 * @param flows the backend assigned to each flow
 * @param table the service table, published with release semantics and read with acquire semantics for each packet to a
 *     service
 * @param networks the networks for which the table is consulted
 * @param clients the clients outside the overlay
 * @param isolation the filter for isolated endpoints
 * @param guards the endpoints that have access rules
 * @param recent the table of who has called whom
 */
public record ServiceFlows(
        FlowTable flows,
        AtomicReference<ServiceTable> table,
        ServedNetworks networks,
        ExternalClients clients,
        Isolation isolation,
        Guards guards,
        RecentFlows recent) {
    /** Creates load-balancing state in which no external clients, isolated endpoints or rules are registered. */
    public ServiceFlows(FlowTable flows, AtomicReference<ServiceTable> table, ServedNetworks networks) {
        this(flows, table, networks, new ExternalClients(0), new Isolation(), Guards.none(), new RecentFlows());
    }

    /** Returns the same state with other guards. */
    public ServiceFlows with(Guards other) {
        return new ServiceFlows(flows, table, networks, clients, isolation, other, recent);
    }

    /** Returns an instance with an empty flow table and service table, for a data path that has no services. */
    static ServiceFlows none() {
        return new ServiceFlows(
                new FlowTable(FlowTable.MIN_CAPACITY, () -> 0),
                new AtomicReference<>(ServiceTable.empty("none")),
                new ServedNetworks());
    }
}

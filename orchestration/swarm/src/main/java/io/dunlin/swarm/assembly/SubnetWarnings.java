package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.node.platform.HostRoutes;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.vxlan.wire.Cidr;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;

/**
 * Warns when a node gets a network that hides hosts from its tasks. The manager that chose the subnet knew only its own
 * routes. It is no health problem, because the tasks may never need those hosts. Thread-safe.
 */
final class SubnetWarnings implements Consumer<Assignments> {
    private static final PrintableLog LOG = PrintableLog.of(SubnetWarnings.class);

    private final Host.Routes routes;
    private final Consumer<String> log;
    private List<NetworkEntry> checked = List.of();

    SubnetWarnings(Host.Routes routes, Consumer<String> log) {
        this.routes = routes;
        this.log = log;
    }

    @Override
    public void accept(Assignments assignments) {
        check(assignments.view().networks());
    }

    synchronized void check(List<NetworkEntry> networks) {
        networks.stream().filter(network -> !checked.contains(network)).forEach(this::warn);
        checked = networks;
    }

    private void warn(NetworkEntry network) {
        try {
            var byCidr = new LinkedHashMap<Cidr, String>();
            routes.list().forEach((subnet, device) -> byCidr.put(IpamAddresses.cidr(subnet), device));
            for (AddressPlan plan : network.subnets()) {
                HostRoutes.overlap(IpamAddresses.cidr(plan.subnet()), byCidr)
                        .ifPresent(overlap -> LOG.warn(
                                log,
                                "network " + network.name() + ": " + overlap
                                        + ", so this node's tasks cannot reach the hosts in that subnet:"
                                        + " create the network with another --subnet"));
            }
        } catch (IOException e) {
            LOG.warn(log, "cannot compare network " + network.name() + " with the host's routes: " + e.getMessage());
        }
    }
}

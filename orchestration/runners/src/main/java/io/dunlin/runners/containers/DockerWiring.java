package io.dunlin.runners.containers;

import static io.dunlin.runners.containers.engine.TaskEngine.REQUEST_TIMEOUT;
import static io.dunlin.runners.containers.engine.TaskEngine.object;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.StandIns;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.runners.containers.engine.Container;
import io.dunlin.runners.containers.engine.TaskEngine;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;

/**
 * Connects Docker containers to overlay networks. Docker attaches and detaches them itself, through the node's network
 * driver.
 */
record DockerWiring(TaskEngine engine, DaemonDns daemonDns) implements Wiring {
    @Override
    public void describe(TaskOrder task, ObjectNode hostConfig) throws IOException {
        hostConfig.put("NetworkMode", network(task.network().spec(), task));
        List<String> servers = task.spec().all(TaskOption.DNS);
        // A task in internal networks reaches no outside server, not even the daemon's.
        if (servers.isEmpty() && (isAllInternal(task) || !daemonDns.isConfigured())) {
            // Docker sends queries for the gateway through the container's interface, so the task does not depend on
            // the DNS proxy.
            servers = task.network().gateways().stream()
                    .filter(IpAddress::isIpv4)
                    .map(IpAddress::toString)
                    .limit(1)
                    .toList();
        }
        servers.forEach(hostConfig.putArray("Dns")::add);
        task.spec()
                .all(TaskOption.DNS_SEARCH)
                .forEach(domain -> hostConfig.withArrayProperty("DnsSearch").add(domain));
        task.spec()
                .all(TaskOption.DNS_OPTION)
                .forEach(option -> hostConfig.withArrayProperty("DnsOptions").add(option));
    }

    @Override
    public Link attach(Container container, TaskOrder task) throws IOException {
        boolean hasDefaultRoute = !task.network().spec().isInternal();
        for (OverlayNetwork network : task.networks().subList(1, task.networks().size())) {
            boolean isDefaultRoute = !hasDefaultRoute && !network.spec().isInternal();
            hasDefaultRoute |= isDefaultRoute;
            ObjectNode request = object().put("Container", container.id());
            // Docker 27 and older ignore the priority, and take any network that is not internal.
            request.putObject("EndpointConfig").put("GwPriority", isDefaultRoute ? 1 : -1);
            var _ = engine.client()
                    .post("/networks/" + network(network.spec(), task) + "/connect", request, REQUEST_TIMEOUT);
        }
        return Link.NONE;
    }

    @Override
    public Link adopt(Container container, long pid, TaskOrder task) {
        return Link.NONE;
    }

    /**
     * Returns the ID of the Docker network for an overlay network, creating it if necessary. Synchronized, so that
     * tasks that start together do not race to create it.
     */
    private synchronized String network(NetworkSpec overlay, TaskOrder task) throws IOException {
        return new StandIns(engine.client())
                .obtain(overlay.name(), overlay.isInternal(), !isAllInternal(task))
                .id();
    }

    private static boolean isAllInternal(TaskOrder task) {
        return task.networks().stream().allMatch(each -> each.spec().isInternal());
    }
}

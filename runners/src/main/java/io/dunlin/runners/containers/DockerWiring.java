package io.dunlin.runners.containers;

import static io.dunlin.runners.containers.engine.TaskEngine.REQUEST_TIMEOUT;
import static io.dunlin.runners.containers.engine.TaskEngine.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.EngineException;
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
record DockerWiring(TaskEngine engine) implements Wiring {
    private static final String DRIVER = "dunlin";
    private static final String NETWORK_PREFIX = "dunlin-";

    @Override
    public void describe(TaskOrder task, ObjectNode hostConfig) throws IOException {
        hostConfig.put("NetworkMode", network(task.network().spec(), task));
        List<String> servers = task.spec().all(TaskOption.DNS);
        if (servers.isEmpty()) {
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
     * Returns the ID of the Docker network for an overlay network, creating it if necessary. Synchronized, because
     * Docker would otherwise create two networks with the same name.
     */
    private synchronized String network(NetworkSpec overlay, TaskOrder task) throws IOException {
        for (JsonNode each : engine.client().get("/networks?" + TaskEngine.filter("driver", DRIVER), REQUEST_TIMEOUT)) {
            String name = each.path("Name").asText();
            if (each.path("Options").path("name").asText(name).equalsIgnoreCase(overlay.name())) {
                if (isUsable(each.path("Internal").asBoolean(), overlay, task)) {
                    return each.path("Id").asText();
                }
                removeOutdated(name, overlay);
            }
        }
        ObjectNode network = object().put("Name", NETWORK_PREFIX + overlay.name())
                .put("Driver", DRIVER)
                .put("Internal", overlay.isInternal());
        network.putObject("IPAM").put("Driver", DRIVER);
        network.putObject("Options").put("name", overlay.name());
        return engine.client()
                .post("/networks/create", network, REQUEST_TIMEOUT)
                .path("Id")
                .asText();
    }

    /**
     * Returns whether Docker would give the task a working default route. Version 0.2.0 does not mark Docker's networks
     * as internal, which matters only to a task that also has another kind of network.
     */
    private static boolean isUsable(boolean isMarkedInternal, NetworkSpec overlay, TaskOrder task) {
        return isMarkedInternal == overlay.isInternal()
                || task.networks().stream().allMatch(each -> each.spec().isInternal());
    }

    private void removeOutdated(String name, NetworkSpec overlay) throws IOException {
        String problem = "the Docker network " + name + (overlay.isInternal() ? " is not" : " is")
                + " internal, unlike network " + overlay.name()
                + ": stop its containers on this node, and run \"docker network rm "
                + name + "\"";
        if (!name.equals(NETWORK_PREFIX + overlay.name())) {
            throw new IOException(problem); // The user created this network.
        }
        try {
            engine.client().delete("/networks/" + name, REQUEST_TIMEOUT);
        } catch (EngineException e) {
            throw new IOException(problem, e);
        }
    }
}

package io.dunlin.runners.containers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.swarm.TaskOrder;
import java.io.IOException;

/**
 * Connects Docker containers to overlay networks. Docker attaches and detaches them itself, through the node's network
 * driver.
 */
record DockerWiring(TaskEngine engine) implements Wiring {
    @Override
    public synchronized void describe(TaskOrder task, ObjectNode hostConfig) throws IOException {
        hostConfig.put("NetworkMode", engine.network(task.network().spec().name()));
        // Use the gateway as the container's DNS server. Docker sends these queries through the container's interface,
        // so the task does not depend on the DNS proxy.
        task.network().spec().subnets().stream()
                .filter(subnet -> subnet.base().isIpv4())
                .findFirst()
                .ifPresent(subnet ->
                        hostConfig.putArray("Dns").add(subnet.address(1).toString()));
    }

    @Override
    public void attach(String container, String endpoint, OverlayNetwork network) {}

    @Override
    public void detach(String endpoint, OverlayNetwork network) {}
}

package io.dunlin.runners.containers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.runners.programs.Programs;
import io.dunlin.swarm.TaskOrder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;

/**
 * Connects Podman containers to overlay networks. Podman does not support Docker's network drivers, so each container
 * gets an empty network namespace, and the node adds a device to it before the program starts. This works with both
 * Podman network backends and needs no setup.
 *
 * @param directory the directory for the containers' resolv.conf files, one per network
 */
record PodmanWiring(TaskEngine engine, Path directory) implements Wiring {
    @Override
    public synchronized void describe(TaskOrder task, ObjectNode hostConfig) throws IOException {
        NetworkSpec network = task.network().spec();
        List<String> servers = network.subnets().stream()
                .map(subnet -> "nameserver " + subnet.address(1))
                .toList();
        Path file = Files.createDirectories(directory).resolve(network.name() + ".resolv.conf");
        // Rewrite the file only if it changed: running containers have it mounted and must not see it empty.
        if (Files.notExists(file) || !Files.readAllLines(file).equals(servers)) {
            Files.setPosixFilePermissions(Files.write(file, servers), PosixFilePermissions.fromString("rw-r--r--"));
        }
        TaskEngine.bindMount(hostConfig.put("NetworkMode", "none"), file, "/etc/resolv.conf");
    }

    @Override
    public void attach(String container, String endpoint, OverlayNetwork network) throws IOException {
        if (find(endpoint, network).isEmpty()) {
            var _ = Programs.attach(network, EndpointSpec.named(endpoint).pid(engine.initialize(container)));
        }
    }

    @Override
    public void detach(String endpoint, OverlayNetwork network) throws IOException {
        Optional<Endpoint> attached = find(endpoint, network);
        if (attached.isPresent()) {
            attached.get().close();
        }
    }

    private static Optional<Endpoint> find(String name, OverlayNetwork network) {
        return network.endpoints().stream()
                .filter(each -> each.spec().name().equalsIgnoreCase(name))
                .findFirst();
    }
}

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
 * Podman knows no network drivers. Its containers get an empty network namespace, and the node puts a device there before their program starts. That works with either of Podman's network
 * backends, and needs no set-up.
 *
 * @param directory for the containers' resolv.conf, one for each network
 */
record PodmanWiring(TaskEngine engine, Path directory) implements Wiring {
    @Override
    public synchronized void describe(TaskOrder task, ObjectNode hostConfig) throws IOException {
        NetworkSpec network = task.network().spec();
        List<String> servers = network.subnets().stream()
                .map(subnet -> "nameserver " + subnet.address(1))
                .toList();
        Path file = Files.createDirectories(directory).resolve(network.name() + ".resolv.conf");
        // Containers that run have this very file mounted, and must not find it empty.
        if (Files.notExists(file) || !Files.readAllLines(file).equals(servers)) {
            Files.setPosixFilePermissions(Files.write(file, servers), PosixFilePermissions.fromString("rw-r--r--"));
        }
        TaskEngine.show(hostConfig.put("NetworkMode", "none"), file, "/etc/resolv.conf");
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

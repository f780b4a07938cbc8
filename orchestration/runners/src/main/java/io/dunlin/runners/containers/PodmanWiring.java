package io.dunlin.runners.containers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.host.PrivateFiles;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.WorkloadEndpoints;
import io.dunlin.runners.containers.engine.Container;
import io.dunlin.runners.containers.engine.TaskEngine;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/**
 * Connects Podman containers to overlay networks. Podman does not support Docker's network drivers, so each container
 * gets an empty network namespace, and the node adds the devices to it before the program starts. This works with both
 * Podman network backends and needs no setup.
 *
 * @param directory the directory for the containers' resolv.conf files, one per task
 */
record PodmanWiring(TaskEngine engine, Path directory) implements Wiring {
    private record Endpoints(WorkloadEndpoints endpoints) implements Link {
        @Override
        public void returnTo(OverlayNetwork network) throws IOException {
            endpoints.returnTo(network);
        }

        @Override
        public void close() throws IOException {
            endpoints.close();
        }
    }

    @Override
    public void describe(TaskOrder task, ObjectNode hostConfig) throws IOException {
        for (String server : task.spec().all(TaskOption.DNS)) {
            requireIntercepted(IpAddress.parse(server), task.networks());
        }
        PrivateFiles.createReadableDirectories(directory);
        Path file = Files.write(resolvConf(task.id()), resolverSettings(task));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        ContainerMounts.addFile(hostConfig.put("NetworkMode", "none"), file, "/etc/resolv.conf");
    }

    /** Podman has no resolver in the container, so service names resolve only if the node sees the queries. */
    private static void requireIntercepted(IpAddress server, List<OverlayNetwork> networks) throws IOException {
        boolean isInOverlay = networks.stream()
                .anyMatch(network -> network.spec().subnetOf(server).isPresent()
                        && !network.gateways().contains(server));
        if (isInOverlay || server.toInetAddress().isLoopbackAddress()) {
            throw new IOException("service names would not resolve with the name server " + server
                    + ": with Podman, use a server outside the container and its networks");
        }
        if (networks.stream()
                .allMatch(network ->
                        network.spec().isInternal() && !network.gateways().contains(server))) {
            throw new IOException("the name server " + server
                    + " is unreachable, because all of the task's networks are internal: remove it");
        }
    }

    private Path resolvConf(String task) {
        return directory.resolve("task-" + task + ".conf");
    }

    private static List<String> resolverSettings(TaskOrder task) {
        TaskSpec spec = task.spec();
        List<?> servers = spec.all(TaskOption.DNS).isEmpty()
                ? WorkloadEndpoints.nameservers(task.networks())
                : spec.all(TaskOption.DNS);
        var lines = new ArrayList<String>();
        servers.forEach(server -> lines.add("nameserver " + server));
        if (!spec.all(TaskOption.DNS_SEARCH).isEmpty()) {
            lines.add("search " + String.join(" ", spec.all(TaskOption.DNS_SEARCH)));
            // As with Docker, a service name is tried as it is before the search domains.
            if (spec.all(TaskOption.DNS_OPTION).stream().noneMatch(option -> option.startsWith("ndots:"))) {
                lines.add("options ndots:0");
            }
        }
        if (!spec.all(TaskOption.DNS_OPTION).isEmpty()) {
            lines.add("options " + String.join(" ", spec.all(TaskOption.DNS_OPTION)));
        }
        return lines;
    }

    @Override
    public Link attach(Container container, TaskOrder task) throws IOException {
        return adopt(container, engine.initialize(container), task);
    }

    @Override
    public Link adopt(Container container, long pid, TaskOrder task) throws IOException {
        return OwnDnsLink.around(
                new Endpoints(WorkloadEndpoints.attach(
                        task.networks(), EndpointSpec.named(task.name()).pid(pid))),
                task);
    }

    @Override
    public void removeFiles(String task) throws IOException {
        Files.deleteIfExists(resolvConf(task));
    }
}

package io.dunlin.cli.demo;

import io.dunlin.cli.demo.Topology.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Starts and stops the {@code overlay-node} process of each demo host. Each process runs in its host's network
 * namespace, and stores its files in the demo's directory. Not thread-safe.
 */
final class HostNodes {
    private final Lab lab;
    private final Topology topology;
    private final Map<String, ServerProcess> running = new LinkedHashMap<>();

    HostNodes(Lab lab, Topology topology) {
        this.lab = lab;
        this.topology = topology;
    }

    Path control(String host) {
        return lab.state().resolve("dunlin").resolve(host + ".sock");
    }

    /**
     * Returns the configuration file path of the node on the given host. Only worker nodes have a configuration file.
     */
    Path file(String host) {
        return lab.state().resolve(host + ".yaml");
    }

    /** Starts all nodes in parallel and waits until their control sockets are ready. */
    void start() throws IOException {
        String mac = topology.kernelMac();
        for (var workload : topology.workers()) {
            Path namespace = lab.namespaces().path(workload.namespace());
            Files.writeString(file(workload.host()), NodeFileText.of(topology, workload, namespace, mac));
        }
        for (var workload : topology.onNodes()) {
            launch(workload);
        }
        for (var node : running.values()) {
            node.awaitReady();
        }
    }

    /** Starts or restarts one node and waits until its control socket is ready. */
    void start(Workload workload) throws IOException {
        launch(workload).awaitReady();
    }

    private ServerProcess launch(Workload workload) throws IOException {
        String host = workload.host();
        var command =
                new ArrayList<>(List.of("env", "XDG_RUNTIME_DIR=" + lab.state(), "XDG_STATE_HOME=" + lab.state()));
        command.addAll(
                Files.exists(file(host))
                        ? Jvm.overlayNode("run", "--config", file(host).toString())
                        : Jvm.withC1Only(Jvm.overlayNode("run", "--name", host)));
        var node = ServerProcess.start(
                lab.programs(),
                "node " + host,
                lab.namespaces().inside(host, command),
                "control socket",
                lab.state().resolve(host + ".err"));
        running.put(host, node);
        return node;
    }

    /** Kills a host's node with SIGKILL. */
    void kill(String host) {
        Objects.requireNonNull(running.get(host), host).kill();
    }

    /**
     * Checks that all nodes are still running.
     *
     * @throws IOException if a node has exited
     */
    void checkAlive() throws IOException {
        for (var node : running.values()) {
            if (!node.isAlive()) {
                throw new IOException("a node exited unexpectedly: " + node.lastErrorLine());
            }
        }
    }
}

package io.dunlin.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.daemon.config.NodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the configuration file that the demo writes for a worker. */
class NodeFileTextTest {
    @TempDir
    private Path directory;

    @Test
    void describesTheNetworkWithTheHostThatHasNoNode() throws IOException {
        var topology = new Topology(new Namespaces(new Programs(), "dlnd-1"));
        var worker = topology.workers().getFirst();
        Path file = Files.writeString(
                directory.resolve("node.yaml"),
                NodeFileText.of(topology, worker, Path.of("/run/netns/work"), "02:00:00:00:00:01"));
        var plan = NodeFile.read(file);
        assertThat(plan.node().name()).isEqualTo(worker.host());
        assertThat(plan.node().gossip()).as("the swarm's").isNull();
        assertThat(plan.networks())
                .singleElement()
                .satisfies(network -> assertThat(network.name()).isEqualTo(Topology.OPEN));
    }
}

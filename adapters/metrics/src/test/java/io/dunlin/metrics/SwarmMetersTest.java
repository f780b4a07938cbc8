package io.dunlin.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.Problem;
import io.dunlin.node.managers.SwarmSummary;
import io.dunlin.node.managers.SwarmSummary.Node;
import io.dunlin.node.managers.SwarmSummary.Service;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class SwarmMetersTest {
    private static final Problem FULL = new Problem(Problem.ERROR, "state directory", "full");

    @Test
    void onlyAManagerExportsTheStateOfItsSwarm() throws IOException {
        var summary = new SwarmSummary(
                true,
                false,
                List.of(
                        new Node("h1", true, "active", true, true, List.of()),
                        new Node("h2", false, "drain", true, false, List.of()),
                        new Node("h3", true, "active", false, false, List.of(FULL, FULL))),
                List.of(
                        new Service("back", "web", false, 3, 2, 7, "paused"),
                        new Service("back", "job", true, 5, 0, 0, "")));
        try (var nodes = ExampleNodes.start()) {
            var exposition = new Exposition(nodes.second());
            assertThat(exposition.text(TextFormat.PROMETHEUS)).doesNotContain("dunlin_swarm");

            nodes.second().health().summarizeWith(() -> Optional.of(summary));
            nodes.second().health().include(() -> List.of(FULL));
            assertThat(exposition.text(TextFormat.PROMETHEUS).lines())
                    .contains(
                            "dunlin_problems{kind=\"error\"} 1",
                            "dunlin_problems{kind=\"quorum\"} 0",
                            "dunlin_swarm_quorum 1",
                            "dunlin_swarm_leader 0",
                            "dunlin_swarm_managers{state=\"unreachable\"} 1",
                            "dunlin_swarm_nodes{state=\"ready\",availability=\"active\"} 2",
                            "dunlin_swarm_nodes{state=\"down\",availability=\"drain\"} 1",
                            "dunlin_swarm_node_problems{member=\"h3\",kind=\"error\"} 2",
                            "dunlin_swarm_desired_replicas{network=\"back\",service=\"web\"} 3",
                            "dunlin_swarm_running_replicas{network=\"back\",service=\"web\"} 2",
                            "dunlin_swarm_task_failures_total{network=\"back\",service=\"web\"} 7",
                            "dunlin_swarm_update{network=\"back\",service=\"web\",state=\"paused\"} 1")
                    .noneMatch(line -> line.contains("replicas") && line.contains("\"job\""));
        }
    }
}

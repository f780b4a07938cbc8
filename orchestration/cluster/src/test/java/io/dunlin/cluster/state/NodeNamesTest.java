package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.RemoveNode;
import io.dunlin.cluster.state.Command.ReportCapacity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the names of nodes whose hosts have been reinstalled, and what {@code node.hostname} matches. */
class NodeNamesTest {
    private final ExtendedSwarm swarm = new ExtendedSwarm(ClusterState.EXTENDED_LEVEL);
    private final NodeNames names = swarm.state.nodeNames();

    private NodeEntry join(String id, String name, String hostname) {
        int order = swarm.state.nodes().size() + swarm.state.removals();
        swarm.commit(new AddNode(
                NodeEntry.of(id, names.nameFor(id, name), Role.WORKER, ClusterState.NEWEST_LEVEL, order), ""));
        var description = new NodeDescription(hostname, "linux", "x86_64", new TreeMap<>());
        swarm.commit(new ReportCapacity(id, new NodeCapacity(List.of(), Resources.NONE, description)));
        return swarm.state.node(id).orElseThrow();
    }

    @Test
    void aReinstalledHostGetsItsNameBackOnceTheDeadNodeIsRemoved() {
        join("dead-node", "h2", "");
        NodeEntry second = join("zzzzzzzzz", "h2", "");
        NodeEntry third = join("aaaaaaaaa", "H2", "");
        assertThat(names.displayName(second)).isEqualTo("h2-zzzzzz");
        assertThat(names.matchesHostname(second, "h2")).isFalse();

        swarm.commit(new RemoveNode("dead-node", false));
        NodeEntry fourth = join("bbbbbbbbb", "h2", "");
        assertThat(List.of(second, third, fourth))
                .map(names::displayName)
                .containsExactly("h2", "H2-aaaaaa", "h2-bbbbbb");
        assertThat(names.matchesHostname(second, "H2")).isTrue();
        assertThat(names.matchesHostname(second, "h2-zzzzzz")).isTrue();
        assertThat(names.matchesHostname(third, "h2")).isFalse();
        assertThat(names.hostname(second)).isEqualTo("h2");
    }

    @Test
    void theHostsNameMatchesUnlessItSelectsAnotherNodeOnThatHost() {
        NodeEntry renamed = join("renamed-node", "edge", "h1");
        assertThat(names.matchesHostname(renamed, "edge")).isTrue();
        assertThat(names.matchesHostname(renamed, "h1")).isTrue();
        join("first-node", "h1", "h1");
        assertThat(names.matchesHostname(renamed, "h1")).isFalse();
        assertThat(names.matchesHostname(join("reinstalled", "h1", "h1"), "h1")).isTrue();
    }

    @Test
    void aWorkersDescriptionIsBoundedAndPrintable() {
        var labels = new TreeMap<>(Map.of("a-long", "x".repeat(256), "a-bell", "\007"));
        IntStream.range(0, 1000).forEach(i -> labels.put("label" + i, "value"));
        var capacity = new NodeCapacity(
                List.of(), Resources.NONE, new NodeDescription("h\n1", "linux", "x".repeat(256), labels));
        Request admitted =
                WorkerRequests.trimmed(swarm.state, new Request("w1", 1, 1, 0, new ReportCapacity("w1", capacity)));
        assertThat(admitted.toBytes()).hasSizeLessThan(2000);
        swarm.commit(new ReportCapacity("w1", capacity));
        NodeDescription stored = swarm.state.description("w1");
        assertThat(List.of(stored.hostname(), stored.os(), stored.architecture()))
                .containsExactly("", "linux", "");
        assertThat(stored.engineLabels()).hasSize(64).doesNotContainKeys("a-long", "a-bell");
    }
}

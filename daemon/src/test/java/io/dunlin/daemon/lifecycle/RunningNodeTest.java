package io.dunlin.daemon.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.api.Route;
import io.dunlin.daemon.api.RouteTable;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.swarm.ClusterMode;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.NodeHealth;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.reconcile.NetworkReconciler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class RunningNodeTest {
    private static final class FailsToClose implements ClusterMode, ClusterMode.Session {
        @Override
        public OverlayNode start(NodePlan plan) throws IOException {
            return STANDALONE.start(plan);
        }

        @Override
        public Optional<GossipConfig> gossip(NodePlan plan) {
            return Optional.empty();
        }

        @Override
        public NodePlan initialPlan(NodePlan plan) {
            return plan;
        }

        @Override
        public Session startSession(OverlayNode node, NetworkReconciler networks, NodePlan plan, Consumer<String> log) {
            return this;
        }

        @Override
        public List<Route> routes() {
            return List.of();
        }

        @Override
        public void close() {
            throw new IllegalStateException("a bug");
        }
    }

    @Test
    void anUncheckedExceptionDoesNotSkipTheOtherComponents(@TempDir Path directory) throws IOException {
        NodePlan plan = NodeFile.parse("node.yaml", "{node: n, dataPath: {address: 127.0.239.2, socket: portable}}");
        try (var socket = new ControlSocket(
                Supervisor.standalone(), directory.resolve("run").resolve("n.sock"), new RouteTable(List::of))) {
            RunningNode running = RunningNode.start(
                            plan, () -> plan, new FailsToClose(), List.of(), socket, false, _ -> {})
                    .orElseThrow();

            assertThatThrownBy(running::close).hasMessage("a bug");

            assertThat(running.node().health().problems())
                    .extracting(Problem::kind)
                    .containsExactly(Problem.FATAL);
        }
    }

    @Test
    void aFailedReloadThatNobodyWaitsForIsAProblemUntilOneSucceeds(@TempDir Path directory)
            throws IOException, InterruptedException {
        String valid = "{node: n, dataPath: {address: 127.0.239.2, socket: portable}}";
        String mistyped = valid.replace("socket", "sokcet");
        var text = new AtomicReference<>(valid);
        Supplier<NodePlan> file = () -> NodeFile.parse("node.yaml", Objects.requireNonNull(text.get()));
        try (var socket = new ControlSocket(
                        Supervisor.standalone(), directory.resolve("run").resolve("n.sock"), new RouteTable(List::of));
                RunningNode running = RunningNode.start(
                                file.get(), file, ClusterMode.STANDALONE, List.of(), socket, false, _ -> {})
                        .orElseThrow()) {
            NodeHealth health = running.node().health();
            text.set(mistyped);
            assertThatThrownBy(running::reload).hasMessageContaining("sokcet");
            assertThat(health.problems()).isEmpty();

            running.reload("SIGHUP");
            assertThatThrownBy(running::reload).hasMessageContaining("sokcet");
            assertThat(health.problems()).singleElement().asString().contains("reload failed", "sokcet");

            text.set(valid);
            running.reload();
            assertThat(health.problems()).isEmpty();
        }
    }
}

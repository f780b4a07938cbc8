package io.dunlin.node.reconcile;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class NetworkReconcilerTest {
    /** Otherwise, a node's memory would grow with the square of the number of services. */
    @Test
    void aServiceDoesNotRetainTheDesiredStateThatCreatedIt() throws IOException, InterruptedException {
        try (var node = OverlayNode.start(NodeConfig.named("a").dataPath("127.0.157.1"));
                var loop = new ReconcileLoop(Supervisor.standalone())) {
            OverlayNetwork network = node.network(NetworkSpec.named("backend"));
            var reconciler = NetworkReconciler.shared(node, loop, _ -> {});
            offer(reconciler, "one");
            var earlier = new WeakReference<>(reconciler.wanted().networks().getFirst());
            offer(reconciler, "one", "two");
            loop.awaitSettled();

            await(() -> {
                System.gc();
                return earlier.refersTo(null);
            });
            assertThat(network.services().all()).hasSize(2);
        }
    }

    @Test
    void aNetworkThatHasOutlivedItsPublishedPortsIsLeftWithItsLastUser() throws IOException {
        try (var node = OverlayNode.start(NodeConfig.named("a").dataPath("127.0.157.2"));
                var loop = new ReconcileLoop(Supervisor.standalone())) {
            var reconciler = NetworkReconciler.shared(node, loop, _ -> {});
            var web = new OfferedService(ServiceSpec.named("web"), List.of(PublishedPort.tcp(28157, 80)), List.of());
            var _ = reconciler.change(state -> state.withSwarmServices(Map.of("backend", List.of(web))));
            reconciler.hold("backend", "tasks");
            var _ = reconciler.change(state -> state.withSwarmServices(Map.of()));
            assertThat(node.networks()).hasSize(1);

            reconciler.release("backend", "tasks");
            var _ = reconciler.change(state -> state.release("backend"));

            assertThat(node.networks()).isEmpty();
        }
    }

    private static void offer(NetworkReconciler reconciler, String... names) {
        List<OfferedService> services = Stream.of(names)
                .map(name -> new OfferedService(ServiceSpec.named(name), List.of(), List.of()))
                .toList();
        var _ = reconciler.change(state -> state.withSwarmServices(Map.of("backend", services)));
    }
}

package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application and the swarm's tasks share the networks of an embedded node, and neither closes a network that the other uses. */
@Tag("slow")
class SharedNetworksTest {
    private final MemorySwarm swarm = MemorySwarm.start().runs(new IdleTasks());
    private SwarmNode node;

    /** Runs tasks that consist of only an endpoint. */
    private static final class IdleTasks implements TaskRunner {
        @Override
        public String kind() {
            return TaskSpec.PROGRAM;
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            Endpoint endpoint =
                    task.network().attach(EndpointSpec.named(task.name()).inMemory());
            var ended = new CompletableFuture<Integer>();
            return new RunningTask() {
                @Override
                public String endpoint() {
                    return task.name();
                }

                @Override
                public CompletableFuture<Integer> ended() {
                    return ended;
                }

                @Override
                public void end(Duration grace) throws IOException {
                    endpoint.close();
                }
            };
        }
    }

    @BeforeEach
    void start() throws IOException {
        node = swarm.manager("host1");
        node.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
    }

    @AfterEach
    void stop() throws IOException {
        swarm.close();
    }

    private void startTask() throws IOException {
        node.swarm()
                .createService(ServiceDefinition.of(ServiceSpec.named("job"))
                        .network("backend")
                        .tasks(TaskSpec.program("idle"))
                        .replicas(Replicas.of(1)));
        await(() -> node.overlay().networks().stream()
                .anyMatch(network -> network.endpoints().stream()
                        .anyMatch(each -> each.spec().name().startsWith("job"))));
    }

    /** Closes the node's only task, and returns once the managers know, which is after the node has released the task's network. */
    private void stopTask() throws IOException {
        node.swarm().updateTasks("backend", "job", TaskSpec.program("idle"), Replicas.of(0));
        await(() -> {
            try {
                return node.swarm().tasks("backend", "job").isEmpty();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Test
    void aNetworkThatOnlyTasksUseIsLeftWithTheLastTask() throws IOException {
        startTask();
        stopTask();

        assertThat(node.overlay().networks()).isEmpty();
    }

    @Test
    void aNetworkThatTheApplicationHasAskedForOutlivesTheTasks() throws IOException {
        startTask();
        OverlayNetwork network = node.network("BACKEND");
        stopTask();

        assertThat(node.overlay().networks()).containsExactly(network);
    }

    @Test
    void aNetworkThatTheApplicationHasOpenedItselfOutlivesTheTasks() throws IOException {
        OverlayNetwork network = node.overlay().network(NetworkSpec.named("Backend"));
        startTask();
        stopTask();

        assertThat(node.overlay().networks()).containsExactly(network);
    }

    @Test
    void anEndpointOfTheApplicationKeepsTheTasksNetworkOpen() throws IOException {
        startTask();
        OverlayNetwork network = node.overlay().networks().getFirst();
        Endpoint endpoint = network.attach(EndpointSpec.named("db").inMemory());
        stopTask();

        assertThat(node.overlay().networks()).containsExactly(network);
        assertThat(network.endpoints()).containsExactly(endpoint);
    }

    @Test
    void servicesReturnWhenTheApplicationReopensANetwork() throws IOException {
        node.swarm()
                .createService(
                        ServiceDefinition.of(ServiceSpec.named("web").port(80)).network("backend"));
        for (int i = 0; i < 2; i++) {
            try (OverlayNetwork network = node.network("backend")) {
                var _ = network.attach(EndpointSpec.named("db" + i).inMemory());
                await(() -> network.services().own("web").isPresent());
            }
        }
    }
}

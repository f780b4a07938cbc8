package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.WorkloadEndpoints;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a service whose tasks are in several networks, from a node that runs none of them. */
@Timeout(180)
class SeveralNetworksTest {
    private static final int PORT = 7;

    /** Runs an echo server in each network of a task. */
    private static final class Echoes implements TaskRunner {
        @Override
        public String kind() {
            return "echo";
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            var workload = WorkloadEndpoints.attach(
                    task.networks(), EndpointSpec.named(task.name()).sockets());
            for (Endpoint endpoint : workload.endpoints()) {
                ServerSocket server = endpoint.serverSocketFactory().createServerSocket(PORT);
                Thread.ofVirtual().start(() -> serve(server));
            }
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
                    workload.close();
                }
            };
        }

        private static void serve(ServerSocket server) {
            try {
                while (true) {
                    Socket caller = server.accept();
                    Thread.ofVirtual().start(() -> echo(caller));
                }
            } catch (IOException _) {
                // The endpoint was closed.
            }
        }

        private static void echo(Socket caller) {
            try (caller) {
                caller.getInputStream().transferTo(caller.getOutputStream());
            } catch (IOException _) {
                // The caller hung up.
            }
        }
    }

    @Test
    void aServiceHasItsOwnVipAndAliasesInEachNetwork() throws IOException {
        try (MemorySwarm swarm = MemorySwarm.start().runs(new Echoes())) {
            SwarmNode manager = swarm.manager("h1");
            swarm.worker("h2");
            for (String name : List.of("front", "back", "extra")) {
                manager.swarm().createNetwork(SwarmNetworkSpec.named(name));
            }
            Endpoint inFront = client(manager, "front");
            Endpoint inBack = client(manager, "back");
            Endpoint inExtra = client(manager, "extra");
            TaskSpec tasks = TaskSpec.of("echo", "echo")
                    .stop(null, Duration.ZERO)
                    .set(TaskOption.NETWORK, NetworkAttachment.of("front", "www"))
                    .set(TaskOption.NETWORK, NetworkAttachment.of("back", "api"));
            manager.swarm()
                    .createService(ServiceDefinition.of(ServiceSpec.named("app").port(PORT))
                            .tasks(tasks)
                            .replicas(Replicas.of(1).constraint("node.role==worker")));

            OverlayNetwork front = manager.network("front");
            OverlayNetwork back = manager.network("back");
            awaitEcho(front, inFront, "www");
            awaitEcho(back, inBack, "api");
            List<IpAddress> vip = resolve(back, "app").orElseThrow();
            assertThat(resolve(back, "api")).contains(vip);
            assertThat(resolve(front, "app").orElseThrow()).doesNotContainAnyElementsOf(vip);
            assertThat(resolve(back, "tasks.api")).isEqualTo(resolve(back, "tasks.app"));
            assertThat(resolve(back, "www")).isEmpty();
            assertThatThrownBy(() -> manager.swarm().removeNetwork("back", true))
                    .hasMessageContaining("service app");

            // The node keeps serving the same service in a network that stays, which also becomes the service's own.
            var before = back.services().own("app").orElseThrow();
            update(
                    manager,
                    spec -> spec.remove(TaskOption.NETWORK, "front")
                            .set(TaskOption.NETWORK, NetworkAttachment.of("back", "v2"))
                            .set(TaskOption.NETWORK, NetworkAttachment.of("extra")));
            awaitEcho(manager.network("extra"), inExtra, "app");
            awaitEcho(back, inBack, "v2");
            await(() -> resolve(front, "app").isEmpty() && resolve(front, "www").isEmpty());
            assertThat(resolve(back, "api")).isEmpty();
            assertThat(resolve(back, "v2")).contains(vip);
            assertThat(back.services().own("app")).containsSame(before);
        }
    }

    private static void update(SwarmNode manager, UnaryOperator<TaskSpec> change) throws IOException {
        manager.swarm()
                .updateService(
                        null,
                        "app",
                        service -> service.tasks(change.apply(service.tasks().orElseThrow())));
    }

    private static Endpoint client(SwarmNode node, String network) throws IOException {
        return node.network(network).attach(EndpointSpec.named("client").sockets());
    }

    private static Optional<List<IpAddress>> resolve(OverlayNetwork network, String name) {
        return network.services().zone().orElseThrow().addressesOf(name);
    }

    private static void awaitEcho(OverlayNetwork network, Endpoint client, String name) {
        await(
                () -> name + ": " + network.services().all(),
                () -> resolve(network, name).isPresent() && echoes(client, name));
    }

    private static boolean echoes(Endpoint client, String name) {
        try (Socket socket = client.socketFactory().createSocket(name, PORT)) {
            socket.setSoTimeout(5000);
            socket.getOutputStream().write(42);
            return socket.getInputStream().read() == 42;
        } catch (IOException _) {
            return false;
        }
    }
}

package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.lb.Readiness;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkServices;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests health checks, networks, configs and templates with tasks that are Java servers on a real overlay. */
@Tag("slow")
class MemoryTaskOptionsTest {
    private static final int PORT = 80;
    private static final List<String> NETWORKS = List.of("front", "back");
    private static final TaskSpec SERVER = TaskSpec.of("server", "v1")
            .set(TaskOption.NETWORK, NetworkAttachment.of("front"))
            .set(TaskOption.NETWORK, NetworkAttachment.of("back", "api"));

    private final List<Server> servers = new CopyOnWriteArrayList<>();
    private final MemorySwarm swarm = MemorySwarm.start();
    private SwarmNode manager;

    /** Responds with its variables in each of its networks, and is unhealthy until a test says otherwise. */
    private static final class Server implements RunningTask {
        final TaskOrder order;
        final List<Endpoint> endpoints = new ArrayList<>();
        final List<ServerSocket> sockets = new ArrayList<>();
        final List<String> isolatedAtStart = new ArrayList<>();
        volatile boolean isHealthy;

        Server(TaskOrder order) throws IOException {
            this.order = order;
            for (OverlayNetwork network : order.networks()) {
                if (network.isIsolated(order.name())) {
                    isolatedAtStart.add(network.spec().name());
                }
                endpoints.add(network.attach(EndpointSpec.named(order.name()).sockets()));
                ServerSocket socket = endpoints.getLast().serverSocketFactory().createServerSocket(PORT);
                sockets.add(socket);
                Thread.ofVirtual().start(() -> serve(socket));
            }
        }

        private void serve(ServerSocket socket) {
            while (true) {
                try (Socket caller = socket.accept()) {
                    caller.getOutputStream()
                            .write(String.join(" ", order.spec().environment()).getBytes(UTF_8));
                } catch (IOException _) {
                    return; // The task has ended.
                }
            }
        }

        @Override
        public String endpoint() {
            return order.name();
        }

        @Override
        public Optional<String> containerId() {
            return Optional.of("c0ffee");
        }

        @Override
        public CompletableFuture<Integer> ended() {
            return new CompletableFuture<>();
        }

        @Override
        public boolean listens(Set<Integer> ports) {
            return Set.of(PORT).containsAll(ports);
        }

        @Override
        public ProbeResult probe(List<String> command, Duration timeout) {
            return new ProbeResult(isHealthy, "no database");
        }

        @Override
        public void end(Duration grace) throws IOException {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
            for (Endpoint endpoint : endpoints) {
                endpoint.close();
            }
        }
    }

    @BeforeEach
    void start() throws IOException {
        manager = swarm.manager("h1");
        swarm.runs(new TaskRunner() {
                    @Override
                    public String kind() {
                        return "server";
                    }

                    @Override
                    public RunningTask start(TaskOrder task) throws IOException {
                        var server = new Server(task);
                        servers.add(server);
                        return server;
                    }
                })
                .worker("h2");
        for (String network : NETWORKS) {
            manager.swarm().createNetwork(SwarmNetworkSpec.named(network));
        }
    }

    @AfterEach
    void stop() throws IOException {
        swarm.close();
    }

    private static ServiceDefinition service(TaskSpec spec) {
        return ServiceDefinition.of(ServiceSpec.named("web").port(PORT).port(443))
                .tasks(spec);
    }

    private SwarmTask task() {
        try {
            return manager.swarm().tasks(null, "web").getFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the manager, which runs no task, knows the service's backends in both networks. */
    private void awaitBackends(Readiness... expected) {
        for (String network : NETWORKS) {
            NetworkServices services = manager.network(network).services();
            await(() -> services.status("web").stream()
                    .flatMap(service -> service.backends().stream())
                    .map(services.readiness("web"))
                    .toList()
                    .equals(List.of(expected)));
        }
    }

    private static String request(Endpoint client, String name) throws IOException {
        try (Socket socket = client.socketFactory().createSocket(name, PORT)) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void aTaskIsDiscoverableAtOnceButServesInItsNetworksOnlyWhileHealthy() throws IOException {
        Endpoint front =
                manager.network("front").attach(EndpointSpec.named("one").sockets());
        Endpoint back = manager.network("back").attach(EndpointSpec.named("two").sockets());
        manager.swarm()
                .createService(service(SERVER.environment("A", "b")
                        .set(TaskOption.HEALTH_CMD, List.of("check"))
                        .set(TaskOption.HEALTH_INTERVAL, Duration.ofMillis(50))
                        .set(TaskOption.HEALTH_START_INTERVAL, Duration.ofMillis(50))
                        .set(TaskOption.HEALTH_START_PERIOD, Duration.ofHours(1))
                        .set(TaskOption.RESTART_DELAY, Duration.ofHours(1))));
        awaitBackends(Readiness.STARTING);
        await(() -> task().containerId().equals("c0ffee")
                && task().addresses().keySet().size() == NETWORKS.size());
        assertThat(request(back, "tasks.web")).isEqualTo("A=b");
        assertThatThrownBy(() -> request(front, "web")).isInstanceOf(IOException.class);

        servers.getFirst().isHealthy = true;
        awaitBackends(Readiness.except(Set.of(443)));
        assertThat(request(front, "web")).isEqualTo("A=b");
        assertThat(request(back, "api")).isEqualTo("A=b");
        await(() -> task().health() == SwarmTask.Health.HEALTHY);
        assertThat(task().why()).isEqualTo("not listening on TCP port 443");

        servers.getFirst().isHealthy = false;
        awaitBackends();
        await(() -> task().health() == SwarmTask.Health.UNHEALTHY);
        assertThat(task().why()).startsWith("unhealthy: no database");
    }

    @Test
    void aTaskIsIsolatedOnlyInTheIngressNetworkAndOnlyWhileItIsAssigned() throws IOException {
        manager.swarm()
                .createService(service(SERVER.set(TaskOption.NETWORK, NetworkAttachment.of("ingress"))
                        .set(TaskOption.ISOLATED, true)));
        await(() -> !servers.isEmpty());

        Server server = servers.getFirst();
        assertThat(server.isolatedAtStart).containsExactly("ingress");
        manager.swarm().removeService(null, "web");
        await(() -> !server.order.networks().getLast().isIsolated(server.order.name()));
    }

    @Test
    void aServiceThatNamesNoNetworkIsIsolatedAlsoAfterItsTasksAreReplaced() throws IOException {
        manager.swarm()
                .createService(ServiceDefinition.of(ServiceSpec.named("web")).tasks(TaskSpec.of("server", "v1")));
        await(() -> servers.size() == 1);
        manager.swarm().updateService(null, "web", web -> web.tasks(TaskSpec.of("server", "v2")));
        await(() -> servers.size() == 2);

        assertThat(servers).allSatisfy(server -> {
            assertThat(server.order.networks()).hasSize(1);
            assertThat(server.isolatedAtStart).containsExactly("ingress");
        });
    }

    @Test
    void aRunnerGetsExpandedTemplatesConfigsAndCredentials() throws IOException {
        TaskSpec spec = SERVER.set(TaskOption.TEMPLATES, true).set(TaskOption.CONFIG, TaskConfig.named("site"));
        manager.swarm().createConfig("site", "listen 80".getBytes(UTF_8), Map.of());
        manager.swarm().createConfig("other", "private".getBytes(UTF_8), Map.of());
        assertThatThrownBy(() -> manager.swarm().createService(service(spec.environment("A", "{{.Task.Number}}"))))
                .hasMessageContaining("invalid placeholder in variable A");

        var credentials = RegistryCredentials.of("registry.example", "me", "secret");
        manager.swarm()
                .createService(service(spec.environment(
                                "A", "{{.Service.Name}}-{{.Task.Slot}}@{{.Node.Hostname}}/{{.Service.Labels.tier}}"))
                        .label("tier", "gold")
                        .registryCredentials(credentials));
        await(() -> !servers.isEmpty());

        TaskOrder order = servers.getFirst().order;
        assertThat(order.spec().environment()).containsExactly("A=web-1@h2/gold");
        assertThat(order.networks()).extracting(each -> each.spec().name()).isEqualTo(NETWORKS);
        assertThat(order.config("site")).asString(UTF_8).isEqualTo("listen 80");
        assertThatThrownBy(() -> order.config("other")).hasMessageContaining("no access to config other");
        assertThat(order.registryCredentials()).contains(credentials);
    }
}

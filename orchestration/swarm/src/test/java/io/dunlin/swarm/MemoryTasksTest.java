package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.lb.Backend;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkServices;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests tasks that are Java objects. Each is a server on the overlay that responds with its name. */
class MemoryTasksTest {
    private static final int PORT = 80;

    private final MemorySwarm swarm = MemorySwarm.start().runs(new Greeters());
    private SwarmNode manager;

    /** Runs servers that respond with their command and name. A task whose command is "broken" exits immediately. */
    private static final class Greeters implements TaskRunner {
        @Override
        public String kind() {
            return "greeter";
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            Endpoint endpoint =
                    task.network().attach(EndpointSpec.named(task.name()).sockets());
            ServerSocket server = endpoint.serverSocketFactory().createServerSocket(PORT);
            String word = task.spec().secrets().isEmpty()
                    ? task.spec().command().getFirst()
                    : new String(task.secret("word"), StandardCharsets.UTF_8);
            String greeting = word + " " + task.name();
            var ended = new CompletableFuture<Integer>();
            if (greeting.startsWith("broken")) {
                ended.complete(1);
            }
            Thread.ofVirtual().start(() -> greet(server, greeting));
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
                    server.close();
                    endpoint.close();
                }
            };
        }

        private static void greet(ServerSocket server, String greeting) {
            while (true) {
                try (Socket caller = server.accept()) {
                    caller.getOutputStream().write(greeting.getBytes(StandardCharsets.UTF_8));
                } catch (IOException e) {
                    return;
                }
            }
        }
    }

    @BeforeEach
    void begin() throws IOException {
        manager = swarm.manager("h1");
        swarm.worker("h2");
        swarm.worker("h3");
        manager.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
    }

    @AfterEach
    void end() throws IOException {
        swarm.close();
    }

    private void create(Replicas replicas) throws IOException {
        manager.swarm()
                .createService(ServiceDefinition.of(ServiceSpec.named("web").port(PORT))
                        .network("backend")
                        .tasks(TaskSpec.of("greeter", "hello"))
                        .replicas(replicas));
    }

    /** Returns the number of backends known to the client's node. */
    private long backends() {
        return manager.network("backend").services().status("web").stream()
                .flatMap(service -> service.backends().stream())
                .filter(backend -> backend.state() == Backend.State.HEALTHY)
                .count();
    }

    private List<SwarmTask> tasks() {
        return tasks("web");
    }

    private List<SwarmTask> tasks(String service) {
        try {
            return manager.swarm().tasks(null, service);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String tasksText() {
        return tasks().toString();
    }

    private List<SwarmTask> running() {
        return running("web");
    }

    private List<SwarmTask> running(String service) {
        return tasks(service).stream()
                .filter(task -> task.state() == SwarmTask.State.RUNNING)
                .toList();
    }

    /** Waits until exactly this many tasks exist, all running with this greeting. */
    private void awaitAll(int count, String greeting) {
        await(
                this::tasksText,
                () -> running().size() == count
                        && tasks().size() == count
                        && tasks().stream()
                                .allMatch(
                                        task -> task.spec().command().getFirst().equals(greeting)));
    }

    private Set<String> nodes() {
        return running().stream().map(SwarmTask::node).collect(Collectors.toSet());
    }

    @Test
    void aTaskWhoseAssignmentIsReplacedBecomesABackendAgain() throws IOException {
        create(Replicas.of(1).constraint("node.hostname==h1"));
        await(this::tasksText, () -> backends() == 1);
        NetworkServices services = manager.network("backend").services();
        services.assign(
                services.status("web").orElseThrow().backends().getFirst().name(), List.of("other"));
        await(this::tasksText, () -> backends() == 1);
    }

    @Tag("slow")
    @Test
    void aServiceRunsOnAllNodesAndMovesAwayFromOneThatIsCutOff() throws IOException {
        create(Replicas.of(3));
        await(this::tasksText, () -> nodes().size() == 3);
        SwarmService service = manager.swarm().service(null, "web");
        assertThat(service.running()).isEqualTo(3);
        assertThat(service.tasks()).contains(TaskSpec.of("greeter", "hello"));

        Endpoint client =
                manager.network("backend").attach(EndpointSpec.named("client").sockets());
        await(() -> backends() == 3);
        var greetings = new HashSet<String>();
        for (int i = 0; i < 9; i++) {
            try (Socket socket = client.socketFactory().createSocket("web", PORT)) {
                greetings.add(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertThat(greetings).hasSize(3).allMatch(text -> text.startsWith("hello web."));

        swarm.cutOff("h3");
        await(this::tasksText, () -> running().size() == 3 && !nodes().contains("h3"));
        swarm.reconnect("h3");
        manager.swarm()
                .createService(ServiceDefinition.of(ServiceSpec.named("agent"))
                        .network("backend")
                        .tasks(TaskSpec.of("greeter", "agent"))
                        .replicas(Replicas.onEveryNode()));
        await(this::tasksText, () -> running("agent").size() == 3);
        manager.swarm().removeService(null, "agent");
        manager.swarm().removeService(null, "web");
        await(this::tasksText, () -> manager.network("backend").endpoints().size() == 1);
    }

    @Tag("slow")
    @Test
    void aFailedUpdateIsRolledBack() throws IOException {
        var policy = UpdatePolicy.DEFAULT.startFirst(true).failureAction(UpdatePolicy.FailureAction.ROLLBACK);
        create(Replicas.of(2).update(policy));
        awaitAll(2, "hello");
        assertThatThrownBy(() -> manager.swarm().rollBack(null, "web")).hasMessageContaining("cannot be rolled back");
        manager.swarm()
                .updateTasks(
                        null,
                        "web",
                        TaskSpec.of("greeter", "broken"),
                        Replicas.of(2).update(policy));
        await(
                this::tasksText,
                () -> tasks().stream().anyMatch(task -> task.spec().command().contains("broken")));
        awaitAll(2, "hello");
        assertThat(manager.swarm().service(null, "web").tasks()).contains(TaskSpec.of("greeter", "hello"));

        manager.swarm().updateTasks(null, "web", TaskSpec.of("greeter", "good day"), Replicas.of(2));
        awaitAll(2, "good day");
        manager.swarm().rollBack(null, "web");
        awaitAll(2, "hello");
    }

    @Tag("slow")
    @Test
    void aTaskGetsItsSecret() throws IOException {
        Swarm api = manager.swarm();
        assertThatThrownBy(() -> api.createSecret("word", new byte[0])).hasMessageContaining("expected 1 to 512000");
        SwarmSecret secret = api.createSecret("word", "psst".getBytes(StandardCharsets.UTF_8));
        api.createService(ServiceDefinition.of(ServiceSpec.named("web").port(PORT))
                .network("backend")
                .tasks(TaskSpec.of("greeter", "hello").secret(TaskSecret.named("word")))
                .replicas(Replicas.of(3)));
        Endpoint client =
                manager.network("backend").attach(EndpointSpec.named("client").sockets());
        await(this::tasksText, () -> backends() == 3);
        try (Socket socket = client.socketFactory().createSocket("web", PORT)) {
            assertThat(socket.getInputStream()).asString(StandardCharsets.UTF_8).startsWith("psst web.");
        }
        api.removeService(null, "web");
        assertThat(api.removeSecret(secret.id())).isEqualTo(secret);
        assertThat(api.secrets()).isEmpty();
    }
}

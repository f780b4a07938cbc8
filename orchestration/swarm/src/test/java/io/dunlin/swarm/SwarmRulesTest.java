package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.WorkloadEndpoints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the access rules of swarm services with real connections. */
@Timeout(120)
@Tag("slow")
class SwarmRulesTest {
    private static final int PORT = 7;
    private static final String NETWORK = "backend";
    private static final int CONNECT_MILLIS = 30_000;

    private final Echoes echoes = new Echoes();
    private final MemorySwarm swarm = MemorySwarm.start().runs(echoes);

    /** Runs an echo server in each network of a task. Tests can hold a task back while it starts or stops. */
    private static final class Echoes implements TaskRunner {
        final BlockingQueue<Endpoint> attached = new LinkedBlockingQueue<>();
        final CompletableFuture<Boolean> isStopping = new CompletableFuture<>();
        volatile CompletableFuture<Boolean> mayStart = CompletableFuture.completedFuture(true);
        volatile CompletableFuture<Boolean> mayStop = CompletableFuture.completedFuture(true);

        @Override
        public String kind() {
            return "echo";
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            var workload = WorkloadEndpoints.attach(
                    task.networks(), EndpointSpec.named(task.name()).sockets());
            for (Endpoint endpoint : workload.endpoints()) {
                attached.add(listen(endpoint));
            }
            mayStart.join();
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
                    isStopping.complete(true);
                    mayStop.join();
                    workload.close();
                }
            };
        }
    }

    @AfterEach
    void stop() throws IOException {
        echoes.mayStart.complete(true);
        echoes.mayStop.complete(true);
        swarm.close();
    }

    @Test
    void tasksAreGuardedAndIdentifiedBeforeTheirRunnerReturns() throws Exception {
        SwarmNode manager = managerAndWorker();
        echoes.mayStart = new CompletableFuture<>();

        manager.swarm().createService(tasks("db", "worker").policy(AccessPolicy.allowFrom("api:" + PORT)));
        Endpoint db = echoes.attached.take();
        manager.swarm().createService(tasks("api", "manager"));
        Endpoint api = echoes.attached.take();

        assertThat(isAdmitted(api, db)).isTrue();
        assertThat(isAdmitted(attach(manager, "stranger"), db)).isFalse();
    }

    @Test
    void rulesChangeAndRollBackWhileTheTaskKeepsRunning() throws Exception {
        SwarmNode manager = managerAndWorker();
        Swarm control = manager.swarm();
        Endpoint client = attach(manager, "client");
        AccessPolicy first = AccessPolicy.allowFrom("endpoint=client");
        control.createService(tasks("db", "worker").policy(first));
        Endpoint db = echoes.attached.take();
        await(() -> running(control) == 1);
        String task = control.tasks(null, "db").getFirst().id();

        try (Socket open = connect(client, db)) {
            SwarmService changed =
                    control.updateService(null, "db", each -> each.policy(AccessPolicy.allowFrom("api")));
            await(() -> !isAdmitted(client, db));
            assertThatThrownBy(() -> echo(open)).isInstanceOf(SocketException.class);
            assertThat(changed.previous().orElseThrow().policy()).isEqualTo(first);
        }

        assertThat(control.revertService(
                                "db", control.service(null, "db").revision().index())
                        .policy())
                .isEqualTo(first);
        await(() -> isAdmitted(client, db));

        Endpoint stranger = attach(manager, "stranger");
        assertThat(isAdmitted(stranger, db)).isFalse();
        control.updateService(null, "db", each -> each.policy(first.audit()));
        await(() -> isAdmitted(stranger, db));
        assertThat(control.tasks(null, "db")).map(SwarmTask::id).containsExactly(task);
    }

    @Test
    void theLabelsOfAServiceAreThoseOfItsTasks() throws Exception {
        Swarm control = managerAndWorker().swarm();
        control.createService(tasks("db", "worker").policy(AccessPolicy.allowFrom("label=team=ops")));
        Endpoint db = echoes.attached.take();
        control.createService(tasks("tool", "manager").label("team", "ops"));
        Endpoint tool = echoes.attached.take();

        assertThat(isAdmitted(tool, db)).isTrue();

        control.updateService(null, "tool", each -> each.label("team", "shop"));
        await(() -> !isAdmitted(tool, db));
    }

    @Test
    void rulesApplyInEveryNetworkOfTheService() throws Exception {
        SwarmNode manager = managerAndWorker();
        manager.swarm().createNetwork(SwarmNetworkSpec.named("other"));
        ServiceDefinition service = tasks("db", "worker").policy(AccessPolicy.allowFrom("endpoint=client"));
        manager.swarm()
                .createService(service.tasks(service.tasks()
                        .orElseThrow()
                        .set(TaskOption.NETWORK, NetworkAttachment.of(NETWORK))
                        .set(TaskOption.NETWORK, NetworkAttachment.of("other"))));

        for (String network : List.of(NETWORK, "other")) {
            Endpoint db = echoes.attached.take();
            for (String name : List.of("client", "stranger")) {
                Endpoint client =
                        manager.network(network).attach(EndpointSpec.named(name).sockets());
                assertThat(isAdmitted(client, db)).as("%s in %s", name, network).isEqualTo(name.equals("client"));
            }
        }
    }

    @Test
    void theTasksOfARemovedServiceStayGuardedUntilTheyHaveStopped() throws Exception {
        SwarmNode manager = swarm.manager("h1");
        manager.swarm().createNetwork(SwarmNetworkSpec.named(NETWORK));
        manager.swarm().createService(tasks("db", "manager").policy(AccessPolicy.allowFrom("endpoint=client")));
        Endpoint db = echoes.attached.take();
        echoes.mayStop = new CompletableFuture<>();

        manager.swarm().removeService(null, "db");
        echoes.isStopping.join();

        // Attaching an endpoint makes the node apply its latest view.
        assertThat(isAdmitted(attach(manager, "stranger"), db)).isFalse();
        assertThat(isAdmitted(attach(manager, "client"), db)).isTrue();
        echoes.mayStop.complete(true);
        await(() -> manager.network(NETWORK).policies().all().isEmpty());
    }

    @Test
    void aWorkerThatRestartsWithoutManagersEnforcesTheStoredRules(@TempDir Path directory) throws IOException {
        AccessPolicy policy = AccessPolicy.allowFrom("endpoint=client");
        try (SwarmNode manager = SwarmNode.init(config(1, directory))) {
            manager.swarm().createNetwork(SwarmNetworkSpec.named(NETWORK).multicast());
            manager.swarm()
                    .createService(ServiceDefinition.of(ServiceSpec.named("db").policy(policy)));
            try (SwarmNode worker =
                    SwarmNode.join(config(2, directory), manager.joinToken(SwarmRole.WORKER), "127.0.204.1")) {
                for (String name : List.of("db1", "client", "stranger")) {
                    attach(worker, name);
                }
            }
        }

        try (SwarmNode worker = SwarmNode.resume(config(2, directory)).orElseThrow()) {
            Endpoint db = listen(worker.network(NETWORK)
                    .attach(EndpointSpec.named("db1").sockets().service("db")));

            assertThat(isAdmitted(attach(worker, "stranger"), db)).isFalse();
            assertThat(isAdmitted(attach(worker, "client"), db)).isTrue();
            assertThat(worker.swarm().service(null, "db").policy()).isEqualTo(policy);
            assertThat(worker.network(NETWORK).options().hasMulticast()).isTrue();
        }
    }

    private static int running(Swarm control) {
        try {
            return control.service(null, "db").running();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SwarmConfig config(int host, Path directory) {
        String address = "127.0.204." + host;
        NodeConfig node = NodeConfig.named("host" + host)
                .dataPath(address)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE);
        return SwarmConfig.of(node, directory.resolve("host" + host)).listen(address);
    }

    /** Starts both nodes, creates the network, and returns the manager. */
    private SwarmNode managerAndWorker() throws IOException {
        SwarmNode manager = swarm.manager("h1");
        swarm.worker("h2");
        manager.swarm().createNetwork(SwarmNetworkSpec.named(NETWORK));
        return manager;
    }

    private static ServiceDefinition tasks(String service, String role) {
        return ServiceDefinition.of(ServiceSpec.named(service).port(PORT))
                .network(NETWORK)
                .tasks(TaskSpec.of("echo", "echo").stop(null, Duration.ZERO))
                .replicas(Replicas.of(1).constraint("node.role==" + role));
    }

    private static Endpoint attach(SwarmNode node, String name) throws IOException {
        return node.network(NETWORK).attach(EndpointSpec.named(name).sockets());
    }

    /** Returns false only if the connection is refused. A connection that is not answered at all fails the test. */
    private static boolean isAdmitted(Endpoint client, Endpoint server) {
        try (Socket socket = connect(client, server)) {
            return echo(socket);
        } catch (SocketException _) {
            return false; // The rules may also change between the handshake and the echo, which resets the connection.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Socket connect(Endpoint client, Endpoint server) throws IOException {
        Socket socket = client.socketFactory().createSocket();
        socket.setSoTimeout(CONNECT_MILLIS);
        socket.connect(
                new InetSocketAddress(server.spec().addresses().getFirst().toInetAddress(), PORT), CONNECT_MILLIS);
        return socket;
    }

    private static boolean echo(Socket socket) throws IOException {
        socket.getOutputStream().write(1);
        return socket.getInputStream().read() == 1;
    }

    private static Endpoint listen(Endpoint endpoint) throws IOException {
        ServerSocket server = endpoint.serverSocketFactory().createServerSocket(PORT);
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    Socket caller = server.accept();
                    Thread.ofVirtual().start(() -> serve(caller));
                }
            } catch (IOException _) {
                // The endpoint was closed.
            }
        });
        return endpoint;
    }

    private static void serve(Socket caller) {
        try (caller) {
            caller.getInputStream().transferTo(caller.getOutputStream());
        } catch (IOException _) {
            // The connection was reset.
        }
    }
}

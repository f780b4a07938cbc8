package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.Caller;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.WorkloadEndpoints;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which callers are verified in a swarm with real certificates, and what {@code require-verified} refuses. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class VerifiedCallerTest {
    private static final String PREFIX = "127.0.234.";
    private static final int PORT = 7;
    private static final AccessPolicy RULES = AccessPolicy.allowFrom("api", "plain-api", "label=team=ops");
    private static final EndpointOptions OPS = EndpointOptions.DEFAULT.label("team", "ops");

    private final BlockingQueue<Endpoint> tasks = new LinkedBlockingQueue<>();

    /** Keeps the listeners reachable, because the garbage collector would close them. */
    private final List<ServerSocket> listeners = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closeListeners() throws IOException {
        for (ServerSocket listener : listeners) {
            listener.close();
        }
    }

    @Test
    void onlyTasksAndScopedNodesInEncryptedNetworksAreVerified() throws Exception {
        try (SwarmNode manager = SwarmNode.init(lasting(1));
                SwarmNode worker = SwarmNode.join(lasting(2), manager.joinToken(SwarmRole.WORKER), PREFIX + 1)) {
            Swarm swarm = manager.swarm();
            swarm.createNetwork(SwarmNetworkSpec.named("secret").encrypted());
            swarm.createNetwork(SwarmNetworkSpec.named("plain").plaintext());
            Endpoint db = run(swarm, "secret", "db", "manager");
            Endpoint api = run(swarm, "secret", "api", "worker");
            Endpoint plainDb = run(swarm, "plain", "plain-db", "manager");
            Endpoint plainApi = run(swarm, "plain", "plain-api", "worker");
            Endpoint attached = worker.network("secret").attach(client("attached"), OPS);
            Endpoint neighbor = manager.network("secret").attach(client("neighbor"), OPS);
            String token = swarm.createToken(
                            SwarmTokenSpec.named("ci").network("secret").label("team", "ops"))
                    .secret()
                    .orElseThrow();
            SwarmConfig temporary =
                    SwarmConfig.temporary(node(3)).options(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()));
            try (SwarmNode guest = SwarmNode.join(temporary, token, PREFIX + 1)) {
                Endpoint scoped = guest.network("secret").attach(client("scoped"), OPS);
                OverlayNetwork secret = manager.network("secret");

                assertThat(caller(secret, db).isVerified()).isTrue();
                assertThat(caller(secret, api).isVerified()).isTrue();
                assertThat(caller(secret, scoped).isVerified()).isTrue();
                assertThat(caller(secret, attached).isVerified()).isFalse();
                assertThat(caller(secret, neighbor).isVerified()).isFalse();
                assertThat(caller(manager.network("plain"), plainApi).isVerified())
                        .isFalse();
                assertThat(isAdmitted(attached, db))
                        .as(() -> caller(secret, attached).labels() + ", denied packets: "
                                + secret.policies().denied("db"))
                        .isTrue();
                assertThat(isAdmitted(neighbor, db)).isTrue();
                assertThat(isAdmitted(plainApi, plainDb)).isTrue();

                swarm.requireVerified();

                await(() -> !isAdmitted(attached, db));
                assertThat(isAdmitted(neighbor, db)).isFalse();
                assertThat(isAdmitted(plainApi, plainDb)).isFalse();
                assertThat(isAdmitted(api, db)).isTrue();
                assertThat(isAdmitted(scoped, db)).isTrue();
            }
        }
    }

    @Test
    void aNodeThatRestartsWithoutManagersStillRequiresVerifiedIdentities() throws Exception {
        try (SwarmNode manager = SwarmNode.init(lasting(1));
                SwarmNode worker = SwarmNode.join(lasting(2), manager.joinToken(SwarmRole.WORKER), PREFIX + 1)) {
            manager.swarm().createNetwork(SwarmNetworkSpec.named("secret").encrypted());
            manager.swarm().createService(definition("db").network("secret"));
            manager.swarm().requireVerified();
            worker.network("secret").attach(client("db1"));
            worker.network("secret").attach(client("attached"));
        }

        try (SwarmNode worker = SwarmNode.resume(lasting(2)).orElseThrow()) {
            Endpoint db = listen(worker.network("secret").attach(client("db1").service("db")));
            assertThat(isAdmitted(worker.network("secret").attach(client("attached"), OPS), db))
                    .isFalse();
        }
    }

    private Endpoint run(Swarm swarm, String network, String service, String role)
            throws IOException, InterruptedException {
        swarm.createService(definition(service)
                .network(network)
                .tasks(TaskSpec.of("listener", "listener").stop(null, Duration.ZERO))
                .replicas(Replicas.of(1).constraint("node.role==" + role)));
        return tasks.take();
    }

    private static ServiceDefinition definition(String service) {
        return ServiceDefinition.of(ServiceSpec.named(service).policy(RULES));
    }

    private static EndpointSpec client(String name) {
        return EndpointSpec.named(name).sockets();
    }

    private static InetAddress addressOf(Endpoint endpoint) {
        return endpoint.spec().addresses().getFirst().toInetAddress();
    }

    private static Caller caller(OverlayNetwork network, Endpoint endpoint) {
        await(() -> network.caller(addressOf(endpoint)).isPresent());
        return network.caller(addressOf(endpoint)).orElseThrow();
    }

    private Endpoint listen(Endpoint endpoint) throws IOException {
        listeners.add(endpoint.serverSocketFactory().createServerSocket(PORT, 1000));
        return endpoint;
    }

    /** Returns false only if the connection is refused. A connection that is not answered at all fails the test. */
    private static boolean isAdmitted(Endpoint client, Endpoint server) {
        try (Socket socket = client.socketFactory().createSocket()) {
            socket.connect(new InetSocketAddress(addressOf(server), PORT), 30_000);
            return true;
        } catch (ConnectException _) {
            return false;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static NodeConfig node(int host) {
        return NodeConfig.named("host" + host)
                .dataPath(PREFIX + host)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE);
    }

    private SwarmConfig lasting(int host) {
        return SwarmConfig.of(node(host), directory.resolve("host" + host))
                .listen(PREFIX + host)
                .options(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()))
                .runs(new Listeners());
    }

    /** Runs tasks that only listen. */
    private final class Listeners implements TaskRunner {
        @Override
        public String kind() {
            return "listener";
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            var workload = WorkloadEndpoints.attach(task.networks(), client(task.name()));
            tasks.add(listen(workload.endpoints().getFirst()));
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
    }
}

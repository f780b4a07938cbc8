package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Removes a service whose task runs on a worker, while connections that entered on the manager are open. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class RemovedServiceTest {
    private static final int PORT = 28_187;
    private static final String MANAGER = "127.0.187.21";
    private static final String WORKER = "127.0.187.22";
    private static final String KIND = "echo";

    private final CompletableFuture<Boolean> isSignaled = new CompletableFuture<>();
    private final CompletableFuture<Boolean> mayStop = new CompletableFuture<>();

    @TempDir
    Path directory;

    private SwarmNode manager;
    private SwarmNode worker;
    private Swarm swarm;

    /** Runs tasks that answer each byte with the first letter of their command, until they may stop. */
    private final class LetterTasks implements TaskRunner {
        @Override
        public String kind() {
            return KIND;
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            Endpoint endpoint =
                    task.network().attach(EndpointSpec.named(task.name()).sockets());
            serve(
                    endpoint.serverSocketFactory().createServerSocket(80),
                    task.spec().command().getFirst().charAt(0));
            return new RunningTask() {
                @Override
                public String endpoint() {
                    return task.name();
                }

                @Override
                public CompletableFuture<Integer> ended() {
                    return new CompletableFuture<>();
                }

                @Override
                public void end(Duration grace) throws IOException {
                    isSignaled.complete(true);
                    mayStop.join();
                    endpoint.close();
                }
            };
        }
    }

    private static void serve(ServerSocket server, char letter) {
        Thread.ofPlatform().daemon().start(() -> {
            try (Socket client = server.accept()) {
                serve(server, letter);
                while (client.getInputStream().read() >= 0) {
                    client.getOutputStream().write(letter);
                }
            } catch (IOException _) {
                // The task has stopped.
            }
        });
    }

    private SwarmConfig config(String name, String address) {
        NodeConfig node =
                NodeConfig.named(name).dataPath(address).underlayMtu(1500).socket(NodeConfig.SocketKind.PORTABLE);
        return SwarmConfig.of(node, directory.resolve(name)).listen(address);
    }

    @BeforeEach
    void start() throws IOException {
        manager = SwarmNode.init(config("manager", MANAGER).publishPorts());
        worker = SwarmNode.join(
                config("worker", WORKER).runs(new LetterTasks()), manager.joinToken(SwarmRole.WORKER), MANAGER);
        swarm = manager.swarm();
        swarm.createNetwork(SwarmNetworkSpec.named("back"));
        deploy("web", "a");
    }

    @AfterEach
    void stop() throws IOException {
        mayStop.complete(true);
        worker.close();
        manager.close();
    }

    private void deploy(String name, String letter) throws IOException {
        swarm.createService(ServiceDefinition.of(ServiceSpec.named(name))
                .network("back")
                .label("tier", "front")
                .tasks(TaskSpec.of(KIND, letter).stop(null, Duration.ofMinutes(1)))
                .published(List.of(new PublishedPort(
                        IpProtocol.TCP, IpAddress.parse(MANAGER), PORT, 80, false, PortOptions.DEFAULT))));
        await(RemovedServiceTest::askPort, () -> askPort().equals(letter));
    }

    private static Socket connect() throws IOException {
        return new Socket(IpAddress.parse(MANAGER).toInetAddress(), PORT);
    }

    private static String ask(Socket socket) throws IOException {
        socket.setSoTimeout(10_000);
        socket.getOutputStream().write('?');
        return String.valueOf((char) socket.getInputStream().read());
    }

    /** Returns the answer to a new connection, or the type of its exception. */
    private static String askPort() {
        try (Socket socket = connect()) {
            return ask(socket);
        } catch (IOException e) {
            return e.getClass().getSimpleName();
        }
    }

    @Test
    void connectionsToTheVirtualIpAndTheLabelsLastUntilTheTaskStops() throws IOException {
        OverlayNetwork network = manager.network("back");
        Endpoint client = network.attach(EndpointSpec.named("client").sockets());
        IpAddress task =
                swarm.service(null, "web").backends().getFirst().addresses().getFirst();
        try (Socket socket = client.socketFactory().createSocket("web", 80)) {
            swarm.removeService(null, "web");
            await(isSignaled::isDone);
            assertThat(ask(socket)).isEqualTo("a");
            assertThat(network.caller(task.toInetAddress()).orElseThrow().labels())
                    .containsKey("tier");
            await(() -> worker.network("back").services().status("web").isEmpty());

            mayStop.complete(true);
            await(() -> network.services().status("web").isEmpty());
        }
    }

    @Test
    void aPublishedConnectionOutlastsItsServiceAndItsNetwork() throws IOException {
        try (Socket socket = connect()) {
            assertThat(ask(socket)).isEqualTo("a");
            swarm.removeService(null, "web");
            swarm.removeNetwork("back", false);
            await(isSignaled::isDone);
            assertThat(ask(socket)).isEqualTo("a");
            assertThat(askPort()).isEqualTo("ConnectException");

            mayStop.complete(true);
            await(() -> manager.overlay().networks().isEmpty());
        }
    }

    @Test
    void anotherServiceTakesThePortWhileTheOldConnectionsContinue() throws IOException {
        try (Socket socket = connect()) {
            assertThat(ask(socket)).isEqualTo("a");
            swarm.removeService(null, "web");
            deploy("next", "b");
            assertThat(ask(socket)).isEqualTo("a");
        }
    }

    @Test
    void aSuccessorWithTheSameNameOpensTheDrainedPortAgain() throws IOException {
        try (Socket socket = connect()) {
            assertThat(ask(socket)).isEqualTo("a");
            swarm.removeService(null, "web");
            await(isSignaled::isDone);
            deploy("web", "b");
        }
    }
}

package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.PortOptions;
import io.dunlin.node.Problem;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Embedded nodes open the swarm's published ports if they opt in. Runs on the loopback interface, without privileges. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class EmbeddedRoutingMeshTest {
    private static final int PORT = 28_093;
    private static final String MANAGER = "127.0.93.1";
    private static final String WORKER = "127.0.93.2";

    @TempDir
    Path directory;

    private SwarmConfig config(String name, String address) {
        return SwarmConfig.of(
                        NodeConfig.named(name)
                                .dataPath(address)
                                .underlayMtu(1500)
                                .socket(NodeConfig.SocketKind.PORTABLE),
                        directory.resolve(name))
                .listen(address);
    }

    /** Publishes the service {@code web} on one loopback address. Both nodes have that address, so either could open the port. */
    private static void publishWeb(SwarmNode manager) throws IOException {
        manager.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
        manager.swarm()
                .createService(ServiceDefinition.of(ServiceSpec.named("web").port(80))
                        .network("backend")
                        .published(List.of(new PublishedPort(
                                IpProtocol.TCP, IpAddress.parse(WORKER), PORT, 80, false, PortOptions.DEFAULT))));
    }

    /** Attaches a backend of {@code web} that greets each client until the returned socket is closed. */
    private static ServerSocket serve(SwarmNode node) throws IOException {
        ServerSocket server = node.network("backend")
                .attach(EndpointSpec.named("web.1").service("web").sockets())
                .serverSocketFactory()
                .createServerSocket(80);
        Thread.ofVirtual().start(() -> {
            while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                    client.getOutputStream().write("hello".getBytes(StandardCharsets.UTF_8));
                } catch (IOException _) {
                    // The server was closed, or a health check hung up.
                }
            }
        });
        return server;
    }

    private static Socket connect() throws IOException {
        return new Socket(IpAddress.parse(WORKER).toInetAddress(), PORT);
    }

    /** Returns the greeting behind the published port, or the exception as text. */
    private static String greeting() {
        try (Socket socket = connect()) {
            socket.setSoTimeout(5000);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static void awaitGreeting() {
        await(EmbeddedRoutingMeshTest::greeting, () -> greeting().equals("hello"));
    }

    @Test
    void onlyANodeThatOptsInForwardsThePublishedPort() throws IOException {
        try (SwarmNode manager = SwarmNode.init(config("manager", MANAGER))) {
            publishWeb(manager);
            try (ServerSocket _ = serve(manager)) {
                await(() -> manager.network("backend").services().own("web").isPresent());
                assertThat(manager.network("backend").ports().all()).isEmpty();
                assertThatThrownBy(EmbeddedRoutingMeshTest::connect).isInstanceOf(ConnectException.class);

                try (SwarmNode worker = SwarmNode.join(
                        config("worker", WORKER).publishPorts(), manager.joinToken(SwarmRole.WORKER), MANAGER)) {
                    awaitGreeting();

                    manager.swarm().updateService("backend", "web", web -> web.published(List.of()));
                    await(() -> worker.overlay().networks().isEmpty());
                    assertThatThrownBy(EmbeddedRoutingMeshTest::connect).isInstanceOf(ConnectException.class);
                }
            }
        }
    }

    @Test
    void aPortThatIsInUseIsReportedAndOpenedOnceItIsFree() throws IOException {
        try (SwarmNode manager = SwarmNode.init(config("manager", MANAGER).publishPorts())) {
            try (var _ = new ServerSocket(PORT, 1, IpAddress.parse(WORKER).toInetAddress())) {
                publishWeb(manager);
                await(
                        () -> portProblems(manager).toString(),
                        () -> portProblems(manager).toString().contains("in use"));
            }
            try (ServerSocket _ = serve(manager)) {
                awaitGreeting();
                // The port accepts connections just before the reconciler records its success.
                await(
                        () -> portProblems(manager).toString(),
                        () -> portProblems(manager).isEmpty());
            }
        }
        assertThatThrownBy(EmbeddedRoutingMeshTest::connect).isInstanceOf(ConnectException.class);
    }

    private static List<Problem> portProblems(SwarmNode node) {
        return node.overlay().health().problems().stream()
                .filter(problem -> problem.subject().equals("port " + PORT + "/tcp"))
                .toList();
    }
}

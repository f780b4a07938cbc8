package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a manager and two workers with default ports on one loopback address. */
@Timeout(180)
class SharedAddressSwarmTest {
    private static final String HOST = "127.0.46.1";
    private static final int PUBLISHED = 28_046;

    @TempDir
    Path directory;

    private SwarmConfig config(String name) {
        NodeConfig node =
                NodeConfig.named(name).dataPath(HOST).underlayMtu(1500).socket(NodeConfig.SocketKind.PORTABLE);
        return SwarmConfig.of(node, directory.resolve(name)).listen(HOST);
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
                    client.getOutputStream().write("hello".getBytes(UTF_8));
                } catch (IOException _) {
                    // The server was closed, or a health check hung up.
                }
            }
        });
        return server;
    }

    /** Returns the greeting behind the published port, or the exception as text. */
    private static String greeting() {
        try (var socket = new Socket(InetAddress.ofLiteral(HOST), PUBLISHED)) {
            socket.setSoTimeout(5000);
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static void awaitHealthy(SwarmNode node) {
        await(
                () -> node.overlay().health().problems() + " "
                        + node.overlay().peers().all(),
                () -> node.overlay().health().problems().isEmpty()
                        && node.overlay().peers().all().size() == 2);
    }

    @Test
    void theRoutingMeshConnectsWorkersOnTheManagersAddress() throws IOException {
        try (SwarmNode manager = SwarmNode.init(config("manager"))) {
            manager.swarm().createNetwork(SwarmNetworkSpec.named("backend").encrypted());
            var port = new PublishedPort(IpProtocol.TCP, IpAddress.parse(HOST), PUBLISHED, 80, false);
            manager.swarm().createService("backend", ServiceSpec.named("web").port(80), List.of(port));
            String token = manager.joinToken(SwarmRole.WORKER);
            try (SwarmNode ingress = SwarmNode.join(config("ingress").publishPorts(), token, HOST);
                    SwarmNode worker = SwarmNode.join(config("worker"), token, HOST);
                    ServerSocket _ = serve(worker)) {
                await(SharedAddressSwarmTest::greeting, () -> greeting().equals("hello"));
                List.of(manager, ingress, worker).forEach(SharedAddressSwarmTest::awaitHealthy);
                assertThat(manager.overlay().peers().freePort("worker"))
                        .hasValue(worker.overlay().dataPathPort());
            }
        }

        // A worker that starts first leaves the default ports to the manager.
        try (SwarmNode worker = SwarmNode.resume(config("worker")).orElseThrow();
                SwarmNode manager = SwarmNode.resume(config("manager")).orElseThrow()) {
            assertThat(worker.overlay().dataPathPort()).isBetween(46_000, 46_999);
            assertThat(manager.overlay().dataPathPort()).isEqualTo(4789);
            await(() -> manager.overlay().peers().freePort("worker").isPresent());
        }
    }

    @Test
    void aManagerNeedsTheDefaultPorts() throws IOException {
        try (var _ = new DatagramSocket(7946, InetAddress.ofLiteral(HOST))) {
            assertThatThrownBy(() -> SwarmNode.init(config("manager"))).hasMessageContaining(HOST + ":7946");
        }
    }
}

package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PortOptions;
import io.dunlin.node.PortPolicy;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.assembly.SwarmMembership;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a manager and two workers with default ports on one loopback address. */
@Timeout(180)
@Tag("slow")
class SharedAddressSwarmTest {
    private static final String HOST = "127.0.46.1";
    private static final String OTHER = "127.0.46.2";
    private static final int SWARM_PORT = 5046;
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
        try (var socket = new Socket(IpAddress.parse(HOST).toInetAddress(), PUBLISHED)) {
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
            var port =
                    new PublishedPort(IpProtocol.TCP, IpAddress.parse(HOST), PUBLISHED, 80, false, PortOptions.DEFAULT);
            manager.swarm()
                    .createService(ServiceDefinition.of(ServiceSpec.named("web").port(80))
                            .network("backend")
                            .published(List.of(port)));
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

    /** The daemon and the Java agent assemble their nodes from a membership, with options of their own. */
    @Test
    void everyKindOfWorkerSharesTheSwarmsPortAndLeavesItToAManager() throws IOException {
        try (SwarmNode manager = SwarmNode.init(onSwarmPort("manager", HOST))) {
            String token = manager.joinToken(SwarmRole.WORKER);
            SwarmNode.join(onSwarmPort("beside", HOST), token, HOST).close();
            SwarmNode.join(onSwarmPort("apart", OTHER), token, HOST).close();
        }

        assertThat(portOfWorker("beside", HOST, PortPolicy.AUTO)).isBetween(46_000, 46_999);
        assertThat(portOfWorker("beside", HOST, PortPolicy.PREFERRED)).isBetween(46_000, 46_999);
        assertThat(portOfWorker("beside", HOST, PortPolicy.FIXED)).isEqualTo(SWARM_PORT);
        assertThat(portOfWorker("apart", OTHER, PortPolicy.AUTO)).isEqualTo(SWARM_PORT);
        try (var _ = new DatagramSocket(SWARM_PORT, IpAddress.parse(OTHER).toInetAddress())) {
            assertThat(portOfWorker("apart", OTHER, PortPolicy.AUTO)).isBetween(46_000, 46_999);
        }
    }

    @Test
    void aDemotedManagerKeepsTheSwarmsPort() throws IOException {
        try (SwarmNode manager = SwarmNode.init(onSwarmPort("manager", HOST))) {
            String token = manager.joinToken(SwarmRole.MANAGER);
            SwarmConfig config = onSwarmPort("former", OTHER);
            try (SwarmMembership former = SwarmMembership.join(
                    config.membership(), token, List.of(new InetSocketAddress(HOST, SwarmConfig.MANAGER_PORT)))) {
                former.activate();
                await(() -> former.status().isManager()
                        && former.status().managers().size() == 2);
                manager.swarm().setRole("former", SwarmRole.WORKER);
                await(() -> !former.status().isManager());

                try (OverlayNode node = former.startNode(config.node(), NodeOptions.DEFAULT, OTHER)) {
                    assertThat(node.dataPathPort()).isEqualTo(SWARM_PORT);
                }
            }
        }
    }

    private SwarmConfig onSwarmPort(String name, String address) {
        return SwarmConfig.of(config(name).node().dataPath(address).port(SWARM_PORT), directory.resolve(name))
                .listen(address);
    }

    /** Resumes a worker without {@link SwarmNode}, and returns the data-path port that it gets. */
    private int portOfWorker(String name, String address, PortPolicy policy) throws IOException {
        SwarmConfig config = onSwarmPort(name, address);
        try (SwarmMembership membership = SwarmMembership.resume(config.membership())) {
            membership.activate();
            try (OverlayNode node = membership.startNode(config.node(), NodeOptions.DEFAULT.ports(policy), address)) {
                return node.dataPathPort();
            }
        }
    }

    @Test
    void aManagerNeedsTheDefaultPorts() throws IOException {
        try (var _ = new DatagramSocket(7946, IpAddress.parse(HOST).toInetAddress())) {
            assertThatThrownBy(() -> SwarmNode.init(config("manager"))).hasMessageContaining(HOST + ":7946");
        }
    }
}

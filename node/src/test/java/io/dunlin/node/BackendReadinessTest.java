package io.dunlin.node;

import static io.dunlin.node.ServiceNodes.BACKEND;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.lb.Readiness;
import io.dunlin.lb.ServicePort;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that readiness reaches other nodes, and applies to virtual IPs, published ports and DNS. */
@Timeout(120)
@Tag("slow")
class BackendReadinessTest {
    private static final String HOST = "127.0.141.1";
    private static final int MESH_PORT = 28_141;
    private static final int HOST_PORT = 28_142;
    private static final Readiness WITHOUT_TLS = Readiness.except(Set.of(8443));

    private final ServiceNodes nodes = new ServiceNodes();

    @Test
    void connectionsGoOnlyToBackendsThatAreReadyOnTheirPort() throws Exception {
        try (var one = nodes.start(HOST);
                var two = nodes.start("127.0.141.2")) {
            OverlayNetwork here = one.network(BACKEND);
            OverlayNetwork there = two.network(BACKEND);
            here.service(
                    ServiceSpec.named("web").port(80).port(ServicePort.tcp(443).to(8443)));
            here.services().setAliases("web", List.of("www"));
            Endpoint client = here.attach(EndpointSpec.named("client").sockets());
            Callable<Socket> plain = () -> client.socketFactory().createSocket("www", 80);
            Callable<Socket> vip = () -> client.socketFactory().createSocket("web", 443);
            Callable<Socket> mesh = () -> new Socket(HOST, MESH_PORT);
            Callable<Socket> host = () -> new Socket(HOST, HOST_PORT);
            IpAddress address = IpAddress.parse(HOST);
            try (var _ = here.ports()
                            .open(
                                    "web",
                                    new PublishedPort(
                                            IpProtocol.TCP, address, MESH_PORT, 443, false, PortOptions.DEFAULT));
                    var _ = here.ports()
                            .open(
                                    "web",
                                    new PublishedPort(
                                            IpProtocol.TCP, address, HOST_PORT, 443, true, PortOptions.DEFAULT))) {
                start(here, "a");
                start(there, "b");
                awaitReadiness(here, Readiness.STARTING, Readiness.STARTING);
                assertThat(here.services()
                                .zone()
                                .orElseThrow()
                                .addressesOf("tasks.web")
                                .orElseThrow())
                        .hasSize(2);
                assertThat(one.health().problems())
                        .noneMatch(problem -> problem.subject().contains("web"));
                assertThatThrownBy(plain::call).isInstanceOf(ConnectException.class);

                here.services().setReadiness("a", WITHOUT_TLS);
                there.services().setReadiness("b", WITHOUT_TLS);
                awaitReadiness(here, WITHOUT_TLS, WITHOUT_TLS);
                assertThat(responders(plain)).containsOnly("a", "b");
                assertThatThrownBy(vip::call).isInstanceOf(ConnectException.class);
                await(() -> isRefused(mesh) && isRefused(host));

                there.services().setReadiness("b", Readiness.READY);
                awaitReadiness(here, WITHOUT_TLS, Readiness.READY);
                await(() -> !isRefused(mesh));
                assertThat(responders(vip)).containsOnly("b");
                assertThat(responders(mesh)).containsOnly("b");
                assertThat(isRefused(host)).isTrue();

                here.services().setReadiness("a", Readiness.READY);
                there.services().setReadiness("b", Readiness.UNHEALTHY);
                await(() -> here.services()
                                .zone()
                                .orElseThrow()
                                .addressesOf("tasks.web")
                                .orElseThrow()
                                .size()
                        == 1);
                await(() -> !isRefused(host));
                assertThat(responders(host)).containsOnly("a");
                assertThat(responders(plain)).containsOnly("a");
            }
        }
    }

    /** Starts a backend that responds with its name on both ports, whatever its readiness says. */
    private static void start(OverlayNetwork network, String name) throws IOException {
        Endpoint endpoint = network.attach(EndpointSpec.named(name).sockets());
        for (int port : List.of(80, 8443)) {
            ServerSocket server = endpoint.serverSocketFactory().createServerSocket(port);
            Thread.ofVirtual().start(() -> {
                while (!server.isClosed() && !endpoint.socketHost().isClosed()) {
                    try (Socket caller = server.accept()) {
                        caller.getOutputStream().write(name.getBytes(StandardCharsets.UTF_8));
                    } catch (IOException _) {
                        // The caller hung up, or the endpoint was closed.
                    }
                }
            });
        }
        network.services().setReadiness(name, Readiness.STARTING);
        network.services().assign(name, List.of("web"));
    }

    private static void awaitReadiness(OverlayNetwork network, Readiness... expected) {
        await(() -> network.services().status("web").orElseThrow().backends().stream()
                .map(network.services().readiness("web"))
                .toList()
                .equals(List.of(expected)));
    }

    private static Set<String> responders(Callable<Socket> connect) throws Exception {
        var names = new HashSet<String>();
        for (int i = 0; i < 6; i++) {
            try (Socket socket = connect.call()) {
                names.add(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return names;
    }

    private static boolean isRefused(Callable<Socket> connect) {
        try (Socket _ = connect.call()) {
            return false;
        } catch (Exception e) {
            return e instanceof ConnectException;
        }
    }
}

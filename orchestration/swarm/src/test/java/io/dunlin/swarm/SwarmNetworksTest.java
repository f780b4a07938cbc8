package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the rules for creating and removing the networks of a swarm. */
@Timeout(120)
class SwarmNetworksTest {
    private static final SwarmNetworkSpec SHOP = SwarmNetworkSpec.named("shop").subnet("10.9.0.0/24");

    private final MemorySwarm swarm = MemorySwarm.start();
    private SwarmNode manager;

    @BeforeEach
    void begin() throws IOException {
        manager = swarm.manager("h1");
    }

    @AfterEach
    void end() throws IOException {
        swarm.close();
    }

    @Test
    void aCustomGatewayFreesTheFirstAddressOnEveryNode() throws IOException {
        SwarmNode worker = swarm.worker("h2");
        List<IpAddress> gateways = List.of(IpAddress.parse("10.9.0.254"), IpAddress.parse("fd09::1"));
        SwarmNetwork created =
                manager.swarm().createNetwork(SHOP.subnet("fd09::/64").gateway("10.9.0.254"));
        assertThat(created.gateways()).isEqualTo(gateways);

        OverlayNetwork there = worker.network("shop");
        assertThat(there.gateways()).isEqualTo(gateways);
        assertThatThrownBy(() -> there.attach(
                        EndpointSpec.named("x").address("10.9.0.254").inMemory()))
                .hasMessageContaining("gateway");
        var first = there.attach(EndpointSpec.named("first").sockets());
        assertThat(first.spec().addresses()).contains(IpAddress.parse("10.9.0.1"));

        var client = manager.network("shop").attach(EndpointSpec.named("client").sockets());
        try (ServerSocket server = first.serverSocketFactory().createServerSocket(80)) {
            await(() -> !manager.network("shop").peers().all().isEmpty()
                    && !there.peers().all().isEmpty());
            try (Socket _ = client.socketFactory().createSocket("10.9.0.1", 80);
                    Socket accepted = server.accept()) {
                assertThat(accepted.getLocalAddress().getHostAddress()).isEqualTo("10.9.0.1");
            }
        }
    }

    @Test
    void aGatewayMustBeOneHostAddressOfASubnet() {
        assertRejected(SHOP.gateway("10.8.0.9"), "no matching subnet for gateway 10.8.0.9");
        assertRejected(SHOP.gateway("10.9.0.1").gateway("10.9.0.9"), "expected at most one");
        assertRejected(SHOP.gateway("10.9.0.0"), "expected a host address");
        assertRejected(SHOP.gateway("10.9.0.255"), "expected a host address");
    }

    private void assertRejected(SwarmNetworkSpec spec, String message) {
        assertThatThrownBy(() -> manager.swarm().createNetwork(spec))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void theIngressNetworkCannotBeRemovedWhileAServiceUsesIt() throws IOException {
        Swarm managers = manager.swarm();
        managers.createNetwork(SHOP);
        managers.createService(ServiceDefinition.of(ServiceSpec.named("web"))
                .network("shop")
                .published(List.of(PublishedPort.tcp(8080, 80))));
        assertThatThrownBy(() -> managers.removeNetwork("ingress", true))
                .hasMessageContaining("ingress network ingress is in use by service web, which publishes ports");

        managers.updateService("shop", "web", web -> web.published(List.of()));
        managers.createService(ServiceDefinition.of(ServiceSpec.named("db")).network("ingress"));
        assertThatThrownBy(() -> managers.removeNetwork("ingress", true)).hasMessageContaining("in use by service db");

        managers.removeService("ingress", "db");
        managers.removeNetwork("ingress", false);
        assertThat(managers.networks()).extracting(SwarmNetwork::name).containsExactly("shop");
    }

    @Test
    void aRefusedRemovalNamesTheEndpointOrContainerAndItsNode() throws IOException {
        Swarm managers = manager.swarm();
        managers.createNetwork(SHOP);
        OverlayNetwork there = swarm.worker("h2").network("shop");
        // Docker's driver reserves an address in this way before it knows the container's name.
        IpAddress address =
                there.reserveAddresses("docker-0123456789abcdef", List.of()).getFirst();
        assertThatThrownBy(() -> managers.removeNetwork("shop", false))
                .hasMessage("network shop is in use by the container with address " + address
                        + " on node h2: stop or disconnect it first");

        var _ = there.attach(
                EndpointSpec.named("db").inMemory(), EndpointOptions.DEFAULT.reservation("docker-0123456789abcdef"));
        OverlayNetwork here = manager.network("shop");
        await(() -> here.peers().find("db").isPresent());
        assertThatThrownBy(() -> managers.removeNetwork("shop", false))
                .hasMessage("network shop is in use by container db on node h2: stop or disconnect it first");

        managers.createNetwork(SwarmNetworkSpec.named("lab"));
        var _ = manager.network("lab").attach(EndpointSpec.named("probe").inMemory());
        assertThatThrownBy(() -> managers.removeNetwork("lab", false))
                .hasMessage("network lab is in use by endpoint probe on node h1: detach it first");
    }
}

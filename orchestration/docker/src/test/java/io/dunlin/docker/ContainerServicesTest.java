package io.dunlin.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the services of one container on a standalone node. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class ContainerServicesTest {
    private final ContainerServices services = new ContainerServices();
    private OverlayNode node;
    private OverlayNetwork network;
    private Attachment web;

    @BeforeEach
    void start() throws IOException {
        node = OverlayNode.start(
                NodeConfig.named("n").dataPath("127.0.79.2").underlayMtu(1500).socket(NodeConfig.SocketKind.PORTABLE));
        network = node.network(NetworkSpec.named("backend").subnet("10.5.0.0/24"));
        var endpoint = network.attach(EndpointSpec.named("web").inMemory());
        web = Attachment.reserved("r1", "n1", endpoint.spec().addresses())
                .endpoint("e1")
                .joined("web", "/run/docker/netns/1", "eth0")
                .withSetupComplete("eth0", List.of("shop"));
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private List<String> known() {
        return network.services().all().stream().map(each -> each.spec().name()).toList();
    }

    @Test
    void servicesAreRemovedWithTheirContainerAndNotRecreated() throws IOException {
        services.reconcile(network, web, false, () -> true);
        assertThat(known()).containsExactly("shop");

        services.remove("r1");
        services.reconcile(network, web, false, () -> false); // its aliases were looked up while it was stopping
        assertThat(known()).isEmpty();
    }

    @Test
    void aContainerAcceptsNothingUntilItsAliasesAreKnown() throws IOException {
        network.policies().set("db", AccessPolicy.allowFrom("outside:5432"));
        Endpoint endpoint =
                network.attach(EndpointSpec.named("starting").inMemory(), EndpointOptions.DEFAULT.awaitingServices());
        var outside = network.policies().outsideClients(endpoint);
        InetAddress client = InetAddress.getByName("192.0.2.1");
        Attachment starting = Attachment.reserved("r2", "n1", endpoint.spec().addresses())
                .endpoint("e2")
                .joined("starting", "/run/docker/netns/2", "");

        services.reconcile(network, starting, false, () -> true); // Docker publishes its ports before it has started.
        assertThat(outside.wouldAdmit(IpProtocol.TCP, 5432, client)).isFalse();

        services.reconcile(network, starting.withSetupComplete("eth0", List.of("db")), false, () -> true);
        assertThat(outside.wouldAdmit(IpProtocol.TCP, 5432, client)).isTrue();
        assertThat(outside.wouldAdmit(IpProtocol.TCP, 22, client)).isFalse();
    }

    private static PortMapping port(int protocol, int number) {
        return new PortMapping(protocol, "", number, 80);
    }

    @Test
    void meshPublishesSupportedPortsAndRejectsInvalidOnes() throws IOException {
        services.reconcile(network, web.ports(List.of(port(IpProtocol.UDP, 5353))), true, () -> true);
        assertThat(known()).containsExactlyInAnyOrder("shop", "published-5353-udp");

        assertThat(MeshPorts.isShared(port(IpProtocol.SCTP, 5000))).isFalse();
        assertThatThrownBy(() ->
                        services.reconcile(network, web.ports(List.of(port(IpProtocol.TCP, 7946))), true, () -> true))
                .hasMessageContaining("7946/tcp is reserved for traffic between nodes");
        List<PortMapping> many = IntStream.range(8000, 8010)
                .mapToObj(number -> port(IpProtocol.TCP, number))
                .toList();
        assertThatThrownBy(() -> services.reconcile(network, web.ports(many), true, () -> true))
                .hasMessageContaining("publishes 10 ports: the maximum is 8");
    }
}

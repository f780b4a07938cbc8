package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Tests two features for container engines: reserving addresses before an endpoint has a name, and assigning several
 * services to one endpoint.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class AssignedServicesTest {
    private OverlayNode node;
    private OverlayNetwork network;

    @BeforeEach
    void start() throws IOException {
        node = OverlayNode.start(NodeConfig.named("n")
                .dataPath("127.0.80.1")
                .port(FreePort.find())
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE));
        network = node.network(NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24"));
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private List<String> backends(String service) {
        return network.services().status(service).orElseThrow().backends().stream()
                .map(ServiceStatus.BackendStatus::name)
                .toList();
    }

    @Test
    void anEndpointBacksSeveralServicesUntilReassigned() throws IOException {
        network.service(ServiceSpec.named("shop"));
        network.service(ServiceSpec.named("api"));
        network.attach(EndpointSpec.named("web").inMemory());

        network.services().assign("web", List.of("shop", "api"));
        assertThat(backends("shop")).containsExactly("web");
        assertThat(backends("api")).containsExactly("web");

        network.services().assign("web", List.of("api"));
        assertThat(backends("shop")).isEmpty();
        assertThat(backends("api")).containsExactly("web");

        network.services().assign("web", List.of());
        assertThat(backends("api")).isEmpty();
        assertThatThrownBy(() -> network.services().assign("nobody", List.of("api")))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void addressesStayReservedWhenTheirEndpointIsClosed() throws IOException {
        List<IpAddress> reserved = network.reserveAddresses("r1", List.of());
        assertThat(network.reserveAddresses("r1", List.of())).isEqualTo(reserved);

        var spec = EndpointSpec.named("web")
                .address(reserved.getFirst().toString())
                .inMemory();
        network.attach(spec, EndpointOptions.DEFAULT.reservation("r1")).close();
        assertThat(network.reserveAddresses("r2", List.of())).isNotEqualTo(reserved);
        network.attach(spec, EndpointOptions.DEFAULT.reservation("r1"));
        assertThatThrownBy(() -> network.reserveAddresses("r3", reserved)).isInstanceOf(IllegalStateException.class);
    }
}

package io.dunlin.swarm.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks that a standalone node's resources are migrated when it joins a swarm. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class NetworkImporterTest {
    @Test
    void endpointsKeepTheAddressesThatTheyGotFromPools() throws IOException {
        var host = Host.of(Clock.systemUTC(), new SecureRandom());
        MemoryClusterMember part = new MemoryManagers(host, IpamConfig.defaults(), 4789)
                .join("host1", new InetSocketAddress("198.18.0.1", 2377), Role.MANAGER);
        var config = NodeConfig.named("host1")
                .dataPath("127.0.92.1")
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE);
        var lines = new ArrayList<String>();
        try (OverlayNode node = OverlayNode.start(config)) {
            OverlayNetwork network = node.network(NetworkSpec.named("backend"));
            Endpoint web = network.attach(EndpointSpec.named("web").inMemory());

            new NetworkImporter(part, host, lines::add).importState(node);

            NetworkEntry moved = part.network("backend");
            assertThat(moved.vni()).isEqualTo(network.vni().value());
            List<Address> has = part.requireManager().read(state -> state.addresses(moved.id(), part.node(), "web"));
            assertThat(has)
                    .map(Address::toString)
                    .isEqualTo(web.spec().addresses().stream()
                            .map(Object::toString)
                            .toList());
            assertThat(lines).isEmpty();
        }
    }
}

package io.dunlin.swarm.manage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.AddressPool;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Subnet;
import io.dunlin.swarm.assembly.SystemHost;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SubnetChoiceTest {
    private ClusterStore manager;

    @BeforeEach
    void start() throws IOException {
        manager = new MemoryManagers(SystemHost.get(), IpamConfig.defaults().pool("fd00::/48", 64), 4789)
                .join("m", new InetSocketAddress(InetAddress.getLoopbackAddress(), 2377), Role.MANAGER)
                .requireManager();
    }

    private static NetworkEntry network(String name, AddressPlan... plans) {
        return NetworkEntry.of("id-" + name, name).withAllocation(0, List.of(plans));
    }

    private List<String> create(NetworkEntry network, String... routes) throws IOException {
        return create(
                network,
                pools -> new Host.PoolSearch(
                        pools, Stream.of(routes).map(Subnet::parse).toList()));
    }

    private List<String> create(NetworkEntry network, Host.Routes routes) throws IOException {
        SubnetChoice.create(manager, network, routes);
        return manager.read(state -> state.network(network.id()).orElseThrow().subnets().stream()
                .map(plan -> plan.subnet().toString())
                .toList());
    }

    @Test
    void subnetsKeepTheirOrderButSkipTheHostsRoutes() throws IOException {
        String[] routes = {"10.0.1.0/24", "10.0.2.128/25", "fd00:0:0:2::/64"};
        assertThat(create(network("a"), routes)).containsExactly("10.0.0.0/24", "fd00::/64");
        assertThat(create(network("b"), routes)).containsExactly("10.0.3.0/24", "fd00:0:0:1::/64");
        assertThat(create(network("c"), routes)).containsExactly("10.0.4.0/24", "fd00:0:0:3::/64");
        assertThatThrownBy(() -> create(network("c"), routes)).hasMessageContaining("already exists");
    }

    @Test
    void preferredRangesComeFirstAndThePoolFollowsWhenTheyAreFull() throws IOException {
        Host.Routes routes = pools -> new Host.PoolSearch(
                Stream.concat(Stream.of(new AddressPool(Subnet.parse("10.119.0.0/22"), 24)), pools.stream())
                        .toList(),
                List.of(Subnet.parse("10.119.1.7/32"), Subnet.parse("10.0.0.0/24")));
        var _ = create(network("static", AddressPlan.of(Subnet.parse("10.119.2.128/25"))), routes);

        assertThat(create(network("a"), routes)).containsExactly("10.119.0.0/24", "fd00::/64");
        assertThat(create(network("b"), routes)).containsExactly("10.119.3.0/24", "fd00:0:0:1::/64");
        assertThat(create(network("c"), routes)).containsExactly("10.0.1.0/24", "fd00:0:0:2::/64");
    }

    @Test
    void aRouteToTheWholePoolDoesNotPreventANetwork() throws IOException {
        assertThat(create(network("a"), "10.0.0.0/8")).contains("10.0.0.0/24");
    }

    @Test
    void aSubnetThatTheUserHasChosenIsKept() throws IOException {
        NetworkEntry mixed = network("a", NetworkEntry.ANY_IPV4, AddressPlan.of(Subnet.parse("fd01::/64")));
        assertThat(create(mixed, "10.0.0.0/16", "fd01::/64")).containsExactly("10.1.0.0/24", "fd01::/64");
    }
}

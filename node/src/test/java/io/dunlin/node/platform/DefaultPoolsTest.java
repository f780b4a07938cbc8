package io.dunlin.node.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipam.AddressPool;
import io.dunlin.ipam.IpamConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

class DefaultPoolsTest {
    private static final IpamConfig PROGRAMS = DefaultPools.OF_PROGRAMS.ranges();

    private static List<String> order(IpamConfig config, String... routes) {
        return DefaultPools.order(config.pools(), HostRangesTest.routes(routes)).stream()
                .map(AddressPool::toString)
                .toList();
    }

    @Test
    void programsOnUsualNetworksChooseAlike() {
        assertThat(List.of(
                        order(PROGRAMS),
                        order(PROGRAMS, "10.0.0.0/16", "10.0.0.2/32"),
                        order(PROGRAMS, "10.244.3.0/24", "10.96.0.0/12"),
                        order(PROGRAMS, "10.0.0.0/8", "fd00::/64")))
                .allSatisfy(order -> assertThat(order).startsWith("10.119.0.0/16 cut into /18"));
    }

    @Test
    void routesAndTheNeighborhoodOfAnAddressComeLast() {
        assertThat(order(PROGRAMS, "10.119.200.53/32"))
                .startsWith("10.59.0.0/16 cut into /18")
                .endsWith("10.119.0.0/16 cut into /18", "10.192.0.0/10 cut into /24");
        assertThat(order(IpamConfig.defaults(), "10.0.0.0/9")).startsWith("10.191.0.0/16 cut into /24");
    }

    @Test
    void theDefaultPoolKeepsDockersOrderUnlessTheHostUsesIt() {
        assertThat(order(IpamConfig.defaults(), "192.168.0.0/24", "10.0.0.0/8"))
                .containsExactly("10.0.0.0/8 cut into /24");
        assertThat(order(IpamConfig.defaults().pool("fd00::/48", 64), "10.0.5.0/24"))
                .startsWith("10.119.0.0/16 cut into /24", "10.59.0.0/16 cut into /24")
                .endsWith("10.0.0.0/8 cut into /24", "fd00::/48 cut into /64");
    }

    @Test
    void chosenPoolsKeepTheirOrder() {
        assertThat(order(IpamConfig.of().pool("10.119.0.0/16", 24).pool("10.20.0.0/16", 24), "10.119.5.0/24"))
                .containsExactly("10.119.0.0/16 cut into /24", "10.20.0.0/16 cut into /24");
    }
}

package io.dunlin.overlay.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipam.Family;
import io.dunlin.ipam.Ipam;
import io.dunlin.ipam.Requester;
import io.dunlin.ipam.UsageListener;
import io.dunlin.node.PoolsConfig;
import io.dunlin.vxlan.wire.Cidr;
import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DefaultPoolsTest {
    private static String firstSubnet(String... inUse) {
        PoolsConfig pools =
                DefaultPools.avoiding(Stream.of(inUse).map(Cidr::parse).toList());
        return Ipam.open(pools.ranges(), Clock.systemUTC(), UsageListener.NONE)
                .orElseThrow()
                .requestSubnet(new Requester("net"), Family.IPV4)
                .orElseThrow()
                .toString();
    }

    @Test
    void foundersOnUsualNetworksChooseAlike() {
        assertThat(List.of(
                        firstSubnet(),
                        firstSubnet("10.0.0.0/16", "10.0.0.2/32"),
                        firstSubnet("10.244.3.0/24", "10.96.0.0/12"),
                        firstSubnet("10.0.0.0/8", "fd00::/64")))
                .containsOnly("10.119.0.0/18");
    }

    @Test
    void routesAndTheNeighborhoodOfAnAddressAreAvoided() {
        assertThat(firstSubnet("10.119.200.53/32")).isEqualTo("10.59.0.0/18");
        assertThat(firstSubnet("10.0.0.0/9")).isEqualTo("10.191.0.0/18");
    }
}

package io.dunlin.overlay.attach;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SpareAddressTest {
    @Test
    void theUpperHalfIsUsedUpWithoutTheBroadcastAddress() {
        Cidr subnet = Cidr.parse("10.0.0.0/24");
        var taken = new HashSet<IpAddress>();
        for (int i = 0; i < 127; i++) {
            taken.add(SpareAddress.choose(subnet, "web", taken).orElseThrow());
        }

        assertThat(taken)
                .hasSize(127)
                .allMatch(Cidr.parse("10.0.0.128/25")::contains)
                .doesNotContain(subnet.last());
        assertThat(SpareAddress.choose(subnet, "web", taken)).isEmpty();
    }

    @Test
    void theAddressDependsOnTheName() {
        Cidr subnet = Cidr.parse("fd00::/64");
        IpAddress web = SpareAddress.choose(subnet, "web", Set.of()).orElseThrow();

        assertThat(subnet.contains(web)).isTrue();
        assertThat(SpareAddress.choose(subnet, "web", Set.of())).contains(web);
        assertThat(SpareAddress.choose(subnet, "db", Set.of()).orElseThrow()).isNotEqualTo(web);
    }
}

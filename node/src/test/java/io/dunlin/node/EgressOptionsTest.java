package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that no way of giving egress rules loses one silently. */
class EgressOptionsTest {
    private static final GatewayRules RULES = GatewayRules.DEFAULT.deny(List.of(Cidr.parse("192.0.2.0/24")));

    @Test
    void aSecondDenialKeepsTheFirst() {
        GatewayRules both = RULES.deny(List.of(Cidr.parse("198.51.100.0/24")));

        assertThat(List.of("192.0.2.1", "198.51.100.1", "203.0.113.1"))
                .map(address -> both.allows(IpAddress.parse(address)))
                .containsExactly(false, false, true);
    }

    @Test
    void optionsForAMistypedNameOpenNoNetwork() throws IOException {
        try (var cluster = MemoryCluster.start()) {
            OverlayNode node = cluster.node("n1");

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> node.networks(
                            List.of(NetworkSpec.named("j2")), Map.of("j-2", NetworkOptions.DEFAULT.egress(RULES))))
                    .withMessage("there are options for the network \"j-2\", which is not among [j2]");
            assertThat(node.networks()).isEmpty();
        }
    }
}

package io.dunlin.node.edge.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.EndpointSpec;
import io.dunlin.vxlan.wire.Cidr;
import java.util.List;
import org.junit.jupiter.api.Test;

class DefaultRoutesTest {
    private static final EndpointSpec BOTH =
            EndpointSpec.named("web.1").address("10.0.0.2").address("fd00::2");

    private static List<String> missing(EndpointSpec endpoint, boolean yields, boolean hasIpv4, boolean hasIpv6) {
        return DefaultRoutes.missing(endpoint, yields, hasIpv4, hasIpv6).stream()
                .map(Cidr::toString)
                .toList();
    }

    @Test
    void addsADefaultRouteForEachAddressFamily() {
        assertThat(missing(BOTH, true, false, false)).containsExactly("0.0.0.0/0", "::/0");
        assertThat(missing(EndpointSpec.named("a").address("10.0.0.2"), false, false, false))
                .containsExactly("0.0.0.0/0");
    }

    @Test
    void keepsAnExistingDefaultRouteUnlessOverridden() {
        assertThat(missing(BOTH, true, true, false)).containsExactly("::/0");
        assertThat(missing(BOTH, false, true, true))
                .as("two halves go before a whole")
                .containsExactly("0.0.0.0/1", "128.0.0.0/1", "::/1", "8000::/1");
    }

    @Test
    void aConfiguredRouteIsNotAddedTwice() {
        assertThat(missing(BOTH.route("0.0.0.0/0"), false, true, false)).containsExactly("::/0");
    }
}

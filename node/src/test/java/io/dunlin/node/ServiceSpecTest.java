package io.dunlin.node;

import static io.dunlin.node.network.services.ServiceConflicts.describe;
import static io.dunlin.node.network.services.ServiceConflicts.matches;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.FlowTimeouts;
import io.dunlin.lb.ServicePort;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests when a requested service matches an existing one. */
class ServiceSpecTest {
    private static final ServiceSpec WEB = ServiceSpec.named("web");

    @Test
    void theOrderOfPortsMakesNoDifference() {
        assertThat(WEB.port(ServicePort.udp(53)).port(443).port(80))
                .isEqualTo(WEB.port(80).port(443).port(ServicePort.udp(53)));
    }

    @Test
    void theOrderOfVipsMakesNoDifference() {
        assertThat(WEB.vip("fd00::5").vip("10.0.0.5"))
                .isEqualTo(WEB.vip("10.0.0.5").vip("fd00::5"));
    }

    @Test
    void namesAreCaseInsensitive() {
        assertThat(matches(ServiceSpec.named("Web").port(80), WEB.port(80))).isTrue();
        assertThat(matches(ServiceSpec.named("Web").port(80), WEB.port(81))).isFalse();
    }

    @Test
    void onlyTheRequestMayOmitVips() {
        assertThat(matches(WEB, WEB.vip("10.0.0.5"))).isTrue();
        assertThat(matches(WEB.vip("10.0.0.5"), WEB)).isFalse();
    }

    @Test
    void theTextShowsTimeoutsThatAreNotTheUsualOnes() {
        var slow = WEB.timeouts(FlowTimeouts.DEFAULT.udp(Duration.ofHours(1)));
        assertThat(matches(slow, WEB)).isFalse();
        assertThat(describe(WEB)).isEqualTo("vip, all ports, round-robin");
        assertThat(describe(slow))
                .startsWith("vip, all ports, round-robin, FlowTimeouts[")
                .contains("udp=PT1H,");
    }
}

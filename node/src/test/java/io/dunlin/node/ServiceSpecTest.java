package io.dunlin.node;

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
        assertThat(ServiceSpec.named("Web").port(80).matches(WEB.port(80))).isTrue();
        assertThat(ServiceSpec.named("Web").port(80).matches(WEB.port(81))).isFalse();
    }

    @Test
    void onlyTheRequestMayOmitVips() {
        assertThat(WEB.matches(WEB.vip("10.0.0.5"))).isTrue();
        assertThat(WEB.vip("10.0.0.5").matches(WEB)).isFalse();
    }

    @Test
    void theTextShowsTimeoutsThatAreNotTheUsualOnes() {
        var slow = WEB.timeouts(FlowTimeouts.DEFAULT.udp(Duration.ofHours(1)));
        assertThat(slow.matches(WEB)).isFalse();
        assertThat(WEB.describe()).isEqualTo("vip, all ports, round-robin");
        assertThat(slow.describe())
                .startsWith("vip, all ports, round-robin, FlowTimeouts[")
                .contains("udp=PT1H,");
    }
}

package io.dunlin.swarm.service.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ServiceCodecTest {
    private static final ServiceSpec FULL = ServiceSpec.named("web")
            .vip("10.0.0.80")
            .port(ServicePort.parse("80:8080"))
            .strategy(Strategy.LEAST_FLOWS)
            .preferLocal()
            .health(HealthCheck.tcp(8080));

    private static String stored(ServiceSpec spec) {
        return String.valueOf(
                ServiceCodec.entry("id", "network", spec).settings().get("spec"));
    }

    @Test
    void storedBytesAreThoseOfTheReleases() {
        assertThat(stored(ServiceSpec.named("web"))).isEqualTo("""
                {"name":"web","vips":[],"ports":[],"mode":"vip","strategy":"round-robin","prefersLocal":false}""");
        assertThat(stored(FULL)).isEqualTo("""
                {"name":"web","vips":["10.0.0.80"],"ports":["80:8080/tcp"],"mode":"vip","strategy":"least-flows","prefersLocal":true,\
                "health":"tcp:8080","intervalMillis":5000,"timeoutMillis":2000,"retries":3}""");
        assertThat(ServiceCodec.spec(ServiceCodec.entry("id", "network", FULL))).isEqualTo(FULL);
    }

    @Test
    void theEntrysOwnFieldsTakePrecedenceAndUnknownFieldsAreSkipped() {
        var settings = new TreeMap<>(
                Map.of("spec", "{\"name\":\"old\",\"vips\":[\"10.0.0.1\"],\"mode\":\"vip\",\"later\":{\"a\":1}}"));
        var entry = new ServiceEntry("id", "network", "web", false, List.of(), List.of(), settings);
        assertThat(ServiceCodec.spec(entry)).isEqualTo(ServiceSpec.named("web").dnsRoundRobin());
    }
}

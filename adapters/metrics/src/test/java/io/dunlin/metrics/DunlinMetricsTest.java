package io.dunlin.metrics;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.NetworkSpec;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class DunlinMetricsTest {
    @Test
    void aRegistryShowsTheMetersOfANode() throws IOException {
        try (var nodes = ExampleNodes.start()) {
            var registry = new SimpleMeterRegistry();
            new DunlinMetrics(nodes.first()).bindTo(registry);
            assertThat(registry.get("dunlin.peers")
                            .tag("node", "host1")
                            .tag("state", "alive")
                            .gauge()
                            .value())
                    .isEqualTo(1);
            assertThat(registry.get("dunlin.network.sent.bytes")
                            .tag("network", "backend")
                            .functionCounter()
                            .getId()
                            .getBaseUnit())
                    .isEqualTo("bytes");
            assertThat(registry.get("dunlin.dropped.packets")
                            .tag("reason", "too-big")
                            .functionCounter()
                            .count())
                    .isZero();
        }
    }

    @Test
    void metersFollowAddedAndRemovedNetworks() throws IOException {
        try (var nodes = ExampleNodes.start()) {
            var nanos = new AtomicLong();
            var registry = new SimpleMeterRegistry();
            new DunlinMetrics(nodes.first(), nanos::get, () -> 0).bindTo(registry);
            var late = nodes.first().network(NetworkSpec.named("late").vni(4097).subnet("10.1.0.0/24"));
            scrape(registry, nanos);
            assertThat(registry.find("dunlin.network.sent.bytes")
                            .tag("network", "late")
                            .functionCounters())
                    .hasSize(1);
            late.close();
            scrape(registry, nanos);
            assertThat(registry.find("dunlin.network.sent.bytes")
                            .tag("network", "late")
                            .functionCounters())
                    .isEmpty();
        }
    }

    @Test
    void aNewNodeWithTheSameNameReplacesAClosedOne() throws IOException {
        var registry = new SimpleMeterRegistry();
        for (int drops = 1; drops >= 0; drops--) {
            try (var nodes = ExampleNodes.start();
                    var metrics = new DunlinMetrics(nodes.first())) {
                if (drops > 0) {
                    nodes.send("10.0.0.99");
                    await(() -> !nodes.first().stats().drops().isEmpty());
                }
                metrics.bindTo(registry);
                assertThat(registry.get("dunlin.dropped.packets")
                                .tag("reason", "unknown-destination")
                                .functionCounter()
                                .count())
                        .isEqualTo(drops);
            }
            assertThat(registry.getMeters()).isEmpty();
        }
    }

    private static void scrape(SimpleMeterRegistry registry, AtomicLong nanos) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(15));
        registry.get("dunlin.members").gauge().value();
    }
}

package io.dunlin.metrics;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.NetworkPolicies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class PolicyMetersTest {
    private static List<String> series(ExampleNodes nodes) {
        NodeSnapshot snapshot = NodeSnapshot.of(nodes.second(), 0);
        var lines = new ArrayList<String>();
        for (Meter<NodeSnapshot> meter : NodeMeters.ALL) {
            if (meter.name().matches("dunlin_service_(access|denied|audited).*")) {
                meter.reader()
                        .read(
                                snapshot,
                                (value, labels) ->
                                        lines.add(meter.seriesName() + List.of(labels) + " " + (long) value));
            }
        }
        return lines;
    }

    @Test
    void aServiceWithRulesHasSeriesOnTheReceivingNode() throws IOException {
        try (var nodes = ExampleNodes.start()) {
            assertThat(series(nodes)).isEmpty();
            NetworkPolicies policies = nodes.second().networks().getFirst().policies();
            policies.set("web", AccessPolicy.allowFrom("api", "outside"));
            await(() -> nodes.second().waitsFor().isEmpty()
                    && nodes.second().networks().getFirst().peers().count() == 1);

            nodes.send("10.0.0.3");
            await(() -> policies.denied("web") > 0);

            assertThat(series(nodes))
                    .containsExactly(
                            "dunlin_service_access_rules[backend, web, enforce] 2",
                            "dunlin_service_access_rules[backend, web, audit] 0",
                            "dunlin_service_denied_packets_total[backend, web] 1",
                            "dunlin_service_audited_packets_total[backend, web] 0");
        }
    }
}

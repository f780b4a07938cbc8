package io.dunlin.metrics;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Checks that Micrometer's Prometheus registry uses the same metric names as {@link Exposition}, so that one dashboard
 * works for both.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class PrometheusRegistryTest {
    private static final Pattern SERIES = Pattern.compile("(?m)^dunlin_\\w+");

    @Test
    void metersHaveTheSameNamesInMicrometersRegistry() throws IOException {
        try (var nodes = ExampleNodes.start()) {
            // This meter appears with the first probe's reply, which must not arrive between the two readings.
            await(() -> new Exposition(nodes.first())
                    .text(TextFormat.PROMETHEUS)
                    .contains("\ndunlin_path_max_round_trip_seconds"));
            var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            new DunlinMetrics(nodes.first()).bindTo(registry);
            Set<String> names = names(new Exposition(nodes.first()).text(TextFormat.PROMETHEUS));
            assertThat(names).hasSizeGreaterThan(40);
            assertThat(names(registry.scrape())).isEqualTo(names);
        }
    }

    private static Set<String> names(String text) {
        var names = new TreeSet<String>();
        SERIES.matcher(text).results().forEach(found -> names.add(found.group()));
        return names;
    }
}

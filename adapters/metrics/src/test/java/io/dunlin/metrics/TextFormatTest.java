package io.dunlin.metrics;

import static io.dunlin.metrics.TextFormat.OPENMETRICS;
import static io.dunlin.metrics.TextFormat.PROMETHEUS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextFormatTest {
    @Test
    void choosesTheClientsPreferredFormat() {
        // the Accept headers of Prometheus 2.42 and 3
        assertThat(TextFormat.accepted(
                        "application/openmetrics-text;version=1.0.0,application/openmetrics-text;version=0.0.1;q=0.75,"
                                + "text/plain;version=0.0.4;q=0.5,*/*;q=0.1"))
                .isEqualTo(OPENMETRICS);
        assertThat(
                        TextFormat.accepted(
                                "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.5,text/plain;version=0.0.4;q=0.2,*/*;q=0.1"))
                .isEqualTo(OPENMETRICS);
        assertThat(TextFormat.accepted("text/plain, application/openmetrics-text; q=0.9"))
                .isEqualTo(PROMETHEUS);
        assertThat(TextFormat.accepted("Application/OpenMetrics-Text ; version=1.0.0"))
                .isEqualTo(OPENMETRICS);
    }

    @Test
    void defaultsToThePrometheusFormat() {
        assertThat(TextFormat.accepted(null)).isEqualTo(PROMETHEUS);
        assertThat(TextFormat.accepted("*/*")).isEqualTo(PROMETHEUS); // curl
        assertThat(TextFormat.accepted("")).isEqualTo(PROMETHEUS);
        assertThat(TextFormat.accepted("application/openmetrics-text;q=0,*/*")).isEqualTo(PROMETHEUS);
        assertThat(TextFormat.accepted("application/openmetrics-text;q=much,;;,"))
                .isEqualTo(PROMETHEUS);
    }
}

package io.dunlin.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the two text formats differ as their specifications require. */
class MetricsTextTest {
    private static final Meter<Object> BYTES =
            Meter.counter("sent_bytes", "bytes", "Bytes \"sent\".", List.of("network"), (_, _) -> {});
    private static final Meter<Object> BUILD =
            new Meter<>("build", Meter.Kind.INFO, "", "The build.", List.of("version", "by"), (_, _) -> {});

    @Test
    void writesOpenMetrics() {
        assertThat(text(TextFormat.OPENMETRICS)).isEqualTo("""
            # TYPE sent_bytes counter
            # UNIT sent_bytes bytes
            # HELP sent_bytes Bytes \\"sent\\".
            sent_bytes_total{network="a\\\\b\\"c\\nd"} 5
            sent_bytes_total{network=""} 0.5
            # TYPE build info
            # HELP build The build.
            build_info{version="1",by="me"} 1
            # EOF
            """);
    }

    @Test
    void writesThePrometheusFormat() {
        assertThat(text(TextFormat.PROMETHEUS)).isEqualTo("""
            # TYPE sent_bytes_total counter
            # HELP sent_bytes_total Bytes "sent".
            sent_bytes_total{network="a\\\\b\\"c\\nd"} 5
            sent_bytes_total{network=""} 0.5
            # TYPE build_info gauge
            # HELP build_info The build.
            build_info{version="1",by="me"} 1
            """);
    }

    private static String text(TextFormat format) {
        var text = new MetricsText(format);
        Meter.Series bytes = text.begin(BYTES);
        bytes.add(5, "a\\b\"c\nd");
        bytes.add(0.5, "");
        text.begin(BUILD).add(1, "1", "me");
        return text.finish();
    }

    @Test
    void omitsMetricsWithoutValues() {
        var text = new MetricsText(TextFormat.OPENMETRICS);
        text.begin(BYTES);
        assertThat(text.finish()).isEqualTo("# EOF\n");
    }

    @Test
    void rejectsAnInconsistentMeter() {
        assertThatThrownBy(() -> Meter.gauge("age", "seconds", "", List.of(), (_, _) -> {}))
                .hasMessage("age does not end with its unit seconds");
        assertThatThrownBy(() ->
                        new MetricsText(TextFormat.OPENMETRICS).begin(BYTES).add(1))
                .hasMessage("sent_bytes has labels [network], but the number of label values is 0");
    }
}

package io.dunlin.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the Grafana dashboard queries only metrics and labels that a node exports. */
class DashboardTest {
    private static final Path DASHBOARD = Path.of("..", "dashboards", "dunlin.json");

    /** The labels that Prometheus adds to every series. */
    private static final List<String> SCRAPE_LABELS = List.of("instance", "job");

    private static final Pattern NAME = Pattern.compile("\\b(?:dunlin|jvm|process)_\\w+");
    private static final Pattern LABELS =
            Pattern.compile("(\\w+)=~?\"|(?:by|without|ignoring) \\(([\\w, ]*)\\)|\\{\\{(\\w+)}}");

    @Test
    void everyQueryUsesExportedMetricsAndLabels() throws IOException {
        Map<String, List<String>> meters = meters();
        JsonNode dashboard = JsonMapper.builder().build().readTree(DASHBOARD.toFile());
        List<JsonNode> queries = dashboard.findValues("targets").stream()
                .flatMap(DashboardTest::stream)
                .toList();
        assertThat(queries).hasSizeGreaterThan(15);
        for (JsonNode query : queries) {
            String expression = query.path("expr").asText();
            Set<String> names = found(NAME, expression);
            assertThat(names).as(expression).isNotEmpty().isSubsetOf(meters.keySet());
            Set<String> allowed = names.stream()
                    .flatMap(name ->
                            Stream.concat(meters.getOrDefault(name, List.of()).stream(), SCRAPE_LABELS.stream()))
                    .collect(Collectors.toSet());
            assertThat(found(LABELS, expression + query.path("legendFormat").asText()))
                    .as(expression)
                    .isSubsetOf(allowed);
        }
    }

    private static Stream<JsonNode> stream(JsonNode list) {
        return Stream.iterate(0, i -> i < list.size(), i -> i + 1).map(list::get);
    }

    /** Returns the label names for each series name. */
    private static Map<String, List<String>> meters() {
        var meters = new HashMap<String, List<String>>();
        Stream.of(NodeMeters.ALL, ProcessMeters.ALL)
                .flatMap(List::stream)
                .forEach(meter -> assertThat(meters.put(meter.seriesName(), meter.labels()))
                        .as(meter.seriesName())
                        .isNull());
        return meters;
    }

    /** Returns all matches of the pattern or, if it has groups, the comma-separated items that they capture. */
    private static Set<String> found(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .flatMap(match -> match.groupCount() == 0
                        ? Stream.of(match.group())
                        : Stream.iterate(1, i -> i <= match.groupCount(), i -> i + 1)
                                .map(match::group)
                                .filter(group -> group != null && !group.isEmpty())
                                .flatMap(group -> Stream.of(group.split(", ", -1))))
                .collect(Collectors.toSet());
    }
}

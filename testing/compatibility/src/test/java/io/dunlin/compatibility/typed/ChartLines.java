package io.dunlin.compatibility.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Lists the values of the Helm chart, and the names that the chart and the component {@code kubernetes-encryption} give
 * to a cluster. The templates are not YAML until Helm has rendered them, so the names are found in their text.
 */
final class ChartLines {
    private static final Path CHART = Path.of("../../packaging/helm/dunlin");
    private static final Path COMPONENT = Path.of("../../packaging/kubernetes-encryption");

    private static final Pattern COMMENT = Pattern.compile("(?s:\\{\\{-? ?/\\*.*?\\*/ ?}})|(?m:(^| )#.*$)");

    /** The first group of each pattern is a name. Those that only pass between the component's steps are free to change. */
    private static final Map<String, Pattern> NAMES = Map.of(
            "label or annotation", Pattern.compile("(?<![\\w/-])(dunlin/(?!pending)[a-z-]+)"),
            "name", Pattern.compile("\\bname\"?: (?:dyn\\()?\"?(dunlin-(?:[a-z]+|\\{\\{ \\. }}))"),
            "mode", Pattern.compile("\\b(permissive|strict|off)\\b"),
            "variable", Pattern.compile("\\b(DUNLIN_[A-Z_]+|[A-Z]+_JAVA_OPTIONS)\\b"),
            "mount", Pattern.compile("mountPath\"?: (?:dyn\\()?\"?(/[a-z/-]+)"),
            "key", Pattern.compile("\\bkey\"?: \"?(cluster\\.[a-z]+)"));

    private final Set<String> lines = new TreeSet<>();

    private ChartLines() {}

    static Set<String> current() throws IOException {
        var found = new ChartLines();
        found.addValues(
                "",
                new JsonMapper().readTree(CHART.resolve("values.schema.json").toFile()),
                new YAMLMapper().readTree(CHART.resolve("values.yaml").toFile()));
        found.addNames("helm", CHART.resolve("templates"));
        found.addNames("kustomize encryption", COMPONENT);
        return found.lines;
    }

    private void addValues(String prefix, JsonNode schema, JsonNode defaults) {
        for (var property : schema.path("properties").properties()) {
            String value = "helm value " + prefix + property.getKey();
            JsonNode type = property.getValue().path("type");
            JsonNode byDefault = defaults.path(property.getKey());
            for (JsonNode each : type.isTextual() ? List.of(type) : type) {
                lines.add(value + " takes " + each.asText());
            }
            property.getValue().path("enum").forEach(each -> lines.add(value + " takes " + each));
            if (byDefault.isValueNode() || byDefault.isArray()) {
                lines.add(value + " defaults to " + byDefault);
            }
            addValues(prefix + property.getKey() + ".", property.getValue(), byDefault);
        }
    }

    private void addNames(String source, Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String text = COMMENT.matcher(Files.readString(file)).replaceAll("");
                NAMES.forEach((kind, pattern) -> pattern.matcher(text)
                        .results()
                        .forEach(name -> lines.add(source + " " + kind + " " + name.group(1))));
            }
        }
    }
}

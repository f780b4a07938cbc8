package io.dunlin.compatibility.typed;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import java.util.TreeSet;

/** Lists the field paths in a JSON document, such as {@code networks[].name}. */
final class Names {
    /** The objects whose keys are data rather than field names: each maps a reason or message to a count. */
    private static final Set<String> COUNTS = Set.of("counters", "drops", "errors", "refused", "transport");

    private Names() {}

    static Set<String> in(JsonNode json) {
        var names = new TreeSet<String>();
        collect("", json, names);
        return names;
    }

    private static void collect(String path, JsonNode json, Set<String> names) {
        if (json.isArray()) {
            json.forEach(item -> collect(path + "[]", item, names));
        } else if (json.isObject()) {
            json.properties().forEach(field -> {
                String name = path.isEmpty() ? field.getKey() : path + "." + field.getKey();
                names.add(name);
                if (!COUNTS.contains(field.getKey())) {
                    collect(name, field.getValue(), names);
                }
            });
        }
    }
}

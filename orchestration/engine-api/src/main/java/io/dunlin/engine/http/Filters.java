package io.dunlin.engine.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The query parameter {@code filters}. An object must match every key, and one of each key's values; but it must match
 * all values of a label filter. A key without values matches everything.
 */
public final class Filters {
    private final Map<String, List<String>> values;

    private Filters(Map<String, List<String>> values) {
        this.values = values;
    }

    /**
     * Parses either of Docker's forms: {@code {"name":{"web":true}}} or {@code {"name":["web"]}}.
     *
     * @throws ApiException if the text has another form
     */
    public static Filters parse(String text) {
        JsonNode tree;
        try {
            tree = Json.parse(text.getBytes(StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            throw new ApiException(400, "invalid filter: " + e.getMessage(), e);
        }
        require(tree.isObject() || tree.isMissingNode() || tree.isNull());
        Map<String, List<String>> values = new TreeMap<>();
        tree.properties().forEach(filter -> values.put(filter.getKey(), parseValues(filter.getValue())));
        return new Filters(values);
    }

    private static List<String> parseValues(JsonNode filter) {
        require(filter.isContainerNode() || filter.isNull());
        List<String> values = new ArrayList<>();
        for (JsonNode value : filter) {
            require(filter.isArray() ? value.isTextual() : value.isBoolean());
            if (filter.isArray()) {
                values.add(value.textValue());
            }
        }
        filter.fieldNames().forEachRemaining(values::add);
        return values.stream().distinct().toList();
    }

    private static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw ApiException.badRequest("invalid filter: expected JSON such as {\"name\":[\"web\"]}");
        }
    }

    Filters allowOnly(String... keys) {
        List<String> allowed = List.of(keys);
        for (String key : values.keySet()) {
            if (!allowed.contains(key)) {
                List<String> shown = allowed.stream()
                        .filter(k -> !k.startsWith("_"))
                        .sorted()
                        .toList();
                throw ApiException.badRequest(
                        "invalid filter '" + key + "': expected one of " + String.join(", ", shown));
            }
        }
        return this;
    }

    public Set<String> keys() {
        return Collections.unmodifiableSet(values.keySet());
    }

    /** Returns whether a key has at least one value. */
    public boolean has(String key) {
        return !values(key).isEmpty();
    }

    public List<String> values(String key) {
        return values.getOrDefault(key, List.of());
    }

    /** Returns whether the key has no values, or one that passes a test. */
    public boolean matchesAny(String key, Predicate<String> test) {
        return !has(key) || values(key).stream().anyMatch(test);
    }

    /** Returns whether the key has no values, or one that equals {@code actual}. */
    public boolean matches(String key, String actual) {
        return matchesAny(key, actual::equals);
    }

    /** Returns whether the key has no values, or one that {@code actual} starts with. */
    public boolean matchesPrefix(String key, String actual) {
        return matchesAny(key, actual::startsWith);
    }

    /** Returns whether the labels satisfy every value of the key, each of which is NAME or NAME=VALUE. */
    public boolean matchesLabels(String key, Map<String, String> labels) {
        for (String filter : values(key)) {
            int equals = filter.indexOf('=');
            boolean matches = equals < 0
                    ? labels.containsKey(filter)
                    : filter.substring(equals + 1).equals(labels.get(filter.substring(0, equals)));
            if (!matches) {
                return false;
            }
        }
        return true;
    }

    /** Like {@link #matchesLabels}, but NAME= matches any value. SwarmKit filters its own objects in this way. */
    public boolean matchesSwarmLabels(String key, Map<String, String> labels) {
        List<String> relaxed = values(key).stream()
                .map(filter -> filter.replaceFirst("^([^=]*)=$", "$1"))
                .toList();
        return with(key, relaxed).matchesLabels(key, labels);
    }

    /** Returns a copy in which a key has other values. Without values, the key is removed. */
    public Filters with(String key, List<String> replacement) {
        Map<String, List<String>> copy = new TreeMap<>(values);
        copy.put(key, List.copyOf(replacement));
        copy.remove(key, List.of());
        return new Filters(copy);
    }

    /** Returns the filters as the escaped value of a query parameter. */
    public String toQueryValue() {
        ObjectNode tree = Json.object();
        values.forEach((key, list) -> {
            ObjectNode set = tree.putObject(key);
            list.forEach(value -> set.put(value, true));
        });
        return RequestTarget.escape(tree.toString());
    }
}

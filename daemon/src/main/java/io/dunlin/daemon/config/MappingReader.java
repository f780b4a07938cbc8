package io.dunlin.daemon.config;

import io.dunlin.daemon.errors.Suggestion;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Setting;
import io.dunlin.node.settings.Settings;
import io.dunlin.node.settings.ValueType;
import io.dunlin.overlay.input.BadInput;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Reads typed values from one YAML mapping. An invalid value is reported as a {@link BadInput} with its file, line and
 * key.
 */
final class MappingReader {
    private final String file;
    private final String path;
    private final YamlNode.Mapping mapping;

    /**
     * Creates a reader and rejects unknown keys.
     *
     * @param path the path of the mapping in the document, such as {@code networks[0].}; empty for the top level
     * @param allowed the keys that the mapping may contain besides those of {@link NodeSettings}
     * @throws BadInput if the mapping contains any other key
     */
    MappingReader(String file, String path, YamlNode.Mapping mapping, String... allowed) {
        this.file = file;
        this.path = path;
        this.mapping = mapping;
        var known = new LinkedHashSet<String>();
        for (Setting<?> setting : NodeSettings.all()) {
            if (!setting.yaml().isEmpty() && setting.yaml().startsWith(path)) {
                known.add(setting.yaml().substring(path.length()).split("\\.", 2)[0]);
            }
        }
        known.addAll(List.of(allowed));
        mapping.entries().forEach((key, entry) -> {
            if (!known.contains(key)) {
                String suggestion = Suggestion.of(key, known)
                        .map(word -> ": did you mean \"" + word + "\"?")
                        .orElse(":");
                throw new BadInput(file + ":" + entry.line() + ": unknown key \"" + path + key + "\"" + suggestion
                        + " allowed here: " + String.join(", ", known));
            }
        });
    }

    /** Returns the location of the mapping, as a prefix for error messages. */
    String location() {
        return location(mapping.line(), path.isEmpty() ? "" : path.substring(0, path.length() - 1));
    }

    boolean has(String key) {
        return mapping.entries().containsKey(key);
    }

    /**
     * Returns the parsed value of a required key. An {@link IllegalArgumentException} from {@code parse} is rethrown
     * with the value's location.
     */
    <T> T required(String key, String example, Function<String, T> parse) {
        return optional(key, example, parse)
                .orElseThrow(() ->
                        new BadInput(location() + "\"" + key + "\" is missing (e.g. " + key + ": " + example + ")"));
    }

    /**
     * Returns the value of a required key after validating it as a name. {@code kind} is the type of object being
     * named, such as "node" or "network".
     */
    String name(String key, String kind, String example) {
        return required(key, example, text -> {
            LegalName.check(kind, text);
            return text;
        });
    }

    <T> Optional<T> optional(String key, String example, Function<String, T> parse) {
        var entry = mapping.entries().get(key);
        return entry == null ? Optional.empty() : Optional.of(parsed(path + key, entry.value(), example, parse));
    }

    /** Adds the values of this mapping's keys in {@link NodeSettings}, except those that the caller has already read. */
    Settings addTo(Settings settings) {
        Settings all = settings;
        for (Setting<?> setting : NodeSettings.all()) {
            String key = setting.yaml().substring(setting.yaml().lastIndexOf('.') + 1);
            var entry = mapping.entries().get(key);
            if (entry != null && setting.yaml().equals(path + key) && !settings.has(setting)) {
                if (setting.type().isInteger()) {
                    var _ = integer(key, entry.value(), Integer.parseInt(setting.example()));
                }
                Settings before = all;
                all = parsed(path + key, entry.value(), setting.example(), text -> before.parse(setting, text));
            }
        }
        return all;
    }

    boolean flag(String key, boolean defaultValue) {
        return optional(key, "true", ValueType::parseBoolean).orElse(defaultValue);
    }

    /** Returns the integer value of {@code key}, or {@code defaultValue} if the key is absent. */
    int integer(String key, int example, int defaultValue) {
        var entry = mapping.entries().get(key);
        return entry == null ? defaultValue : integer(key, entry.value(), example);
    }

    /**
     * Returns the integer value of {@code key} as {@link #integer(String, int, int)} does, and validates it with
     * {@code check}. An {@link IllegalArgumentException} from {@code check} is rethrown with the value's location in
     * the file.
     */
    int integer(String key, int example, int defaultValue, IntConsumer check) {
        int number = integer(key, example, defaultValue);
        var entry = mapping.entries().get(key);
        if (entry != null) {
            try {
                check.accept(number);
            } catch (IllegalArgumentException e) {
                throw new BadInput(location(entry.value().line(), path + key) + e.getMessage(), e);
            }
        }
        return number;
    }

    private int integer(String key, YamlNode value, int example) {
        if (value instanceof YamlNode.Scalar scalar
                && scalar.isInteger()
                && scalar.text().matches("[+-]?\\d{1,9}")) {
            return Integer.parseInt(scalar.text());
        }
        throw new BadInput(location(value.line(), path + key) + value.kind()
                + (value instanceof YamlNode.Scalar scalar && scalar.text().matches("\\d+")
                        ? (scalar.isInteger() ? " is too large" : " is a string because it is quoted")
                        : " is not an integer")
                + " (e.g. " + key + ": " + example + ")");
    }

    /** Returns the parsed items of the list under {@code key}, or an empty list if the key is absent. */
    <T> List<T> list(String key, String example, Function<String, T> parse) {
        var values = new ArrayList<T>();
        var items = items(key, "[" + example + "]");
        for (int i = 0; i < items.size(); i++) {
            values.add(parsed(path + key + "[" + i + "]", items.get(i), example, parse));
        }
        return values;
    }

    /** Returns the mapping of arbitrary keys to single values under {@code key}, or an empty map if the key is absent. */
    Map<String, String> strings(String key, String example) {
        var entry = mapping.entries().get(key);
        if (entry == null) {
            return Map.of();
        }
        if (!(entry.value() instanceof YamlNode.Mapping nested)) {
            throw new BadInput(location(entry.line(), path + key)
                    + entry.value().kind() + " is not a mapping (e.g. " + key + ": " + example + ")");
        }
        var values = new HashMap<String, String>();
        nested.entries()
                .forEach((name, value) ->
                        values.put(name, parsed(path + key + "." + name, value.value(), example, Function.identity())));
        return Collections.unmodifiableMap(values);
    }

    /** Returns a reader for the required mapping under {@code key}. */
    MappingReader mapping(String key, String example, String... allowed) {
        var entry = mapping.entries().get(key);
        if (entry == null) {
            throw new BadInput(location() + "\"" + key + "\" is missing (e.g. " + key + ": " + example + ")");
        }
        return nested(path + key, entry.value(), example, allowed);
    }

    /** Returns a reader for each mapping in the list under {@code key}, or an empty list if the key is absent. */
    List<MappingReader> mappings(String key, String example, String... allowed) {
        var readers = new ArrayList<MappingReader>();
        var items = items(key, "[" + example + "]");
        for (int i = 0; i < items.size(); i++) {
            readers.add(nested(path + key + "[" + i + "]", items.get(i), example, allowed));
        }
        return readers;
    }

    private MappingReader nested(String where, YamlNode value, String example, String... allowed) {
        if (!(value instanceof YamlNode.Mapping nested)) {
            throw new BadInput(
                    location(value.line(), where) + value.kind() + " is not a mapping (e.g. " + example + ")");
        }
        return new MappingReader(file, where + ".", nested, allowed);
    }

    private List<YamlNode> items(String key, String example) {
        var entry = mapping.entries().get(key);
        if (entry == null) {
            return List.of();
        }
        if (!(entry.value() instanceof YamlNode.Sequence sequence)) {
            throw new BadInput(location(entry.line(), path + key)
                    + entry.value().kind() + " is not a list (e.g. " + key + ": " + example + ")");
        }
        return sequence.items();
    }

    private <T> T parsed(String where, YamlNode value, String example, Function<String, T> parse) {
        if (!(value instanceof YamlNode.Scalar scalar)) {
            throw new BadInput(
                    location(value.line(), where) + value.kind() + " is not a single value (e.g. " + example + ")");
        }
        try {
            return parse.apply(scalar.text());
        } catch (IllegalArgumentException | BadInput e) {
            throw new BadInput(location(value.line(), where) + e.getMessage(), e);
        }
    }

    private String location(int line, String where) {
        return file + ":" + line + ": " + (where.isEmpty() ? "" : where + ": ");
    }
}

package io.dunlin.daemon.config;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.Suggestion;
import io.dunlin.lb.LegalName;
import java.util.ArrayList;
import java.util.List;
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
     * @param allowed the keys that the mapping may contain
     * @throws BadInput if the mapping contains any other key
     */
    MappingReader(String file, String path, YamlNode.Mapping mapping, String... allowed) {
        this.file = file;
        this.path = path;
        this.mapping = mapping;
        var known = List.of(allowed);
        mapping.entries().forEach((key, entry) -> {
            if (!known.contains(key)) {
                String meant = Suggestion.of(key, known)
                        .map(word -> ": did you mean \"" + word + "\"?")
                        .orElse(":");
                throw new BadInput(file + ":" + entry.line() + ": unknown key \"" + path + key + "\"" + meant
                        + " allowed here: " + String.join(", ", known));
            }
        });
    }

    /** Returns the location of the mapping, as a prefix for error messages. */
    String place() {
        return place(mapping.line(), path.isEmpty() ? "" : path.substring(0, path.length() - 1));
    }

    boolean has(String key) {
        return mapping.entries().containsKey(key);
    }

    /**
     * Returns the parsed value of a required key. An {@link IllegalArgumentException} from {@code parse} is rethrown
     * with the value's location.
     */
    <T> T required(String key, String like, Function<String, T> parse) {
        return optional(key, like, parse)
                .orElseThrow(
                        () -> new BadInput(place() + "\"" + key + "\" is missing (e.g. " + key + ": " + like + ")"));
    }

    /** Returns the value of a required key, validated as the name of a {@code kind} such as a node or network. */
    String name(String key, String kind, String like) {
        return required(key, like, text -> {
            LegalName.check(kind, text);
            return text;
        });
    }

    <T> Optional<T> optional(String key, String like, Function<String, T> parse) {
        var entry = mapping.entries().get(key);
        return entry == null ? Optional.empty() : Optional.of(parsed(path + key, entry.value(), like, parse));
    }

    /** Returns the integer value of {@code key}, or {@code otherwise} if the key is absent. */
    int whole(String key, int like, int otherwise) {
        var entry = mapping.entries().get(key);
        return entry == null ? otherwise : whole(key, entry.value(), like);
    }

    /**
     * Returns the same value as {@link #whole(String, int, int)}, after validating it. An
     * {@link IllegalArgumentException} from {@code check} is rethrown with the value's location.
     */
    int whole(String key, int like, int otherwise, IntConsumer check) {
        int number = whole(key, like, otherwise);
        var entry = mapping.entries().get(key);
        if (entry != null) {
            try {
                check.accept(number);
            } catch (IllegalArgumentException e) {
                throw new BadInput(place(entry.value().line(), path + key) + e.getMessage(), e);
            }
        }
        return number;
    }

    private int whole(String key, YamlNode value, int like) {
        if (value instanceof YamlNode.Scalar scalar
                && scalar.whole()
                && scalar.text().matches("[+-]?\\d{1,9}")) {
            return Integer.parseInt(scalar.text());
        }
        throw new BadInput(place(value.line(), path + key) + value.kind()
                + (value instanceof YamlNode.Scalar scalar && scalar.text().matches("\\d+") && !scalar.whole()
                        ? " is a string because it is quoted"
                        : " is not an integer")
                + " (e.g. " + key + ": " + like + ")");
    }

    /** Returns the parsed items of the list under {@code key}, or an empty list if the key is absent. */
    <T> List<T> each(String key, String like, Function<String, T> parse) {
        var values = new ArrayList<T>();
        var items = items(key, "[" + like + "]");
        for (int i = 0; i < items.size(); i++) {
            values.add(parsed(path + key + "[" + i + "]", items.get(i), like, parse));
        }
        return values;
    }

    /** Returns a reader for the required mapping under {@code key}. */
    MappingReader mapping(String key, String like, String... allowed) {
        var entry = mapping.entries().get(key);
        if (entry == null) {
            throw new BadInput(place() + "\"" + key + "\" is missing (e.g. " + key + ": " + like + ")");
        }
        return nested(path + key, entry.value(), like, allowed);
    }

    /** Returns a reader for each mapping in the list under {@code key}, or an empty list if the key is absent. */
    List<MappingReader> mappings(String key, String like, String... allowed) {
        var readers = new ArrayList<MappingReader>();
        var items = items(key, "[" + like + "]");
        for (int i = 0; i < items.size(); i++) {
            readers.add(nested(path + key + "[" + i + "]", items.get(i), like, allowed));
        }
        return readers;
    }

    private MappingReader nested(String where, YamlNode value, String like, String... allowed) {
        if (!(value instanceof YamlNode.Mapping nested)) {
            throw new BadInput(place(value.line(), where) + value.kind() + " is not a mapping (e.g. " + like + ")");
        }
        return new MappingReader(file, where + ".", nested, allowed);
    }

    private List<YamlNode> items(String key, String like) {
        var entry = mapping.entries().get(key);
        if (entry == null) {
            return List.of();
        }
        if (!(entry.value() instanceof YamlNode.Sequence sequence)) {
            throw new BadInput(place(entry.line(), path + key) + entry.value().kind() + " is not a list (e.g. " + key
                    + ": " + like + ")");
        }
        return sequence.items();
    }

    private <T> T parsed(String where, YamlNode value, String like, Function<String, T> parse) {
        if (!(value instanceof YamlNode.Scalar scalar)) {
            throw new BadInput(
                    place(value.line(), where) + value.kind() + " is not a single value (e.g. " + like + ")");
        }
        try {
            return parse.apply(scalar.text());
        } catch (IllegalArgumentException | BadInput e) {
            throw new BadInput(place(value.line(), where) + e.getMessage(), e);
        }
    }

    private String place(int line, String where) {
        return file + ":" + line + ": " + (where.isEmpty() ? "" : where + ": ");
    }
}

package io.dunlin.engine.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads a JSON object as Go reads it into a struct: names ignore case, {@code null} is the same as an absent field,
 * and an absent field has its type's zero value.
 *
 * <p>A value of the wrong type causes an {@link IllegalArgumentException} that names the field's path, and never quotes
 * the value, which may be a secret. The reader remembers which fields were read, so that the caller can warn about
 * the {@linkplain #unread others}. Not thread-safe.
 */
public final class JsonFields {
    private static final int MAX_NAME_IN_PATH = 64;

    private final String path;
    private final ObjectNode tree;
    private final Map<String, Map.Entry<String, JsonNode>> fields = new LinkedHashMap<>();
    private final Set<String> read = new HashSet<>();
    private final Map<String, List<JsonFields>> children = new HashMap<>();

    private JsonFields(String path, ObjectNode tree) {
        this.path = path;
        this.tree = tree;
        for (Map.Entry<String, JsonNode> field : tree.properties()) {
            if (!field.getValue().isNull()) {
                fields.put(fold(field.getKey()), field);
            }
        }
    }

    /** Returns a reader of an object. A null or missing node is read as an empty object. */
    public static JsonFields of(JsonNode tree) {
        return at("", tree);
    }

    private static JsonFields at(String path, JsonNode tree) {
        if (tree.isNull() || tree.isMissingNode()) {
            return new JsonFields(path, Json.object());
        }
        if (tree instanceof ObjectNode object) {
            return new JsonFields(path, object);
        }
        throw wrongType(path.isEmpty() ? "request body" : path, "an object", tree);
    }

    /** Returns the object itself. This marks no field as read. */
    public ObjectNode tree() {
        return tree;
    }

    /** Returns the path of a field from the root, such as {@code TaskTemplate.Networks[0].Target}. */
    public String path(String name) {
        String shown = name.length() > MAX_NAME_IN_PATH ? name.substring(0, MAX_NAME_IN_PATH) + "..." : name;
        return path.isEmpty() ? shown : path + "." + shown;
    }

    /** Returns an exception with the message "invalid PATH: problem", for the caller to throw. */
    public IllegalArgumentException invalid(String name, String problem) {
        return new IllegalArgumentException("invalid " + path(name) + ": " + problem);
    }

    /** Returns whether a field is present and not null. This does not mark it as read. */
    public boolean has(String name) {
        return fields.containsKey(fold(name));
    }

    /** Returns whether a field has a value other than its type's zero value. This does not mark it as read. */
    public boolean isSet(String name) {
        Map.Entry<String, JsonNode> field = fields.get(fold(name));
        return field != null && !isZero(field.getValue());
    }

    /** Marks fields as read, with everything in them. */
    public void ignore(String... names) {
        for (String name : names) {
            read.add(fold(name));
            children.remove(fold(name));
        }
    }

    /**
     * Refuses fields that Docker would honor, and Dunlin cannot.
     *
     * @throws IllegalArgumentException if one of them {@linkplain #isSet is set}
     */
    public void refuse(String... names) {
        for (String name : names) {
            if (isSet(name)) {
                throw new IllegalArgumentException("Dunlin does not support " + path(name) + ": remove it");
            }
        }
    }

    /** Returns a string, or "" if the field is absent. */
    public String string(String name) {
        JsonNode value = take(name, "a string", JsonNode::isTextual);
        return value == null ? "" : value.textValue();
    }

    /** Returns a string, unless the field is absent or "". */
    public Optional<String> optionalString(String name) {
        return Optional.of(string(name)).filter(value -> !value.isEmpty());
    }

    /** Returns a boolean, or false if the field is absent. */
    public boolean bool(String name) {
        return optionalBool(name).orElse(false);
    }

    /** Returns a boolean, unless the field is absent. */
    public Optional<Boolean> optionalBool(String name) {
        return Optional.ofNullable(take(name, "true or false", JsonNode::isBoolean))
                .map(JsonNode::booleanValue);
    }

    /** Returns an integer, or 0 if the field is absent. */
    public long integer(String name) {
        return optionalInteger(name).orElse(0);
    }

    /** Returns an integer in an inclusive range, or 0 if the field is absent. */
    public int integer(String name, int min, int max) {
        long value = integer(name);
        if (has(name) && (value < min || value > max)) {
            throw invalid(name, "expected an integer from " + min + " to " + max);
        }
        return (int) value;
    }

    /** Returns an integer, which may be 0, unless the field is absent. */
    public OptionalLong optionalInteger(String name) {
        JsonNode value = take(name, "a 64-bit integer", node -> node.isIntegralNumber() && node.canConvertToLong());
        return value == null ? OptionalLong.empty() : OptionalLong.of(value.longValue());
    }

    /** Returns a number, or 0 if the field is absent. */
    public double number(String name) {
        JsonNode value = take(name, "a number", JsonNode::isNumber);
        return value == null ? 0 : value.doubleValue();
    }

    /** Returns a duration that is given in nanoseconds, or zero if the field is absent. */
    public Duration duration(String name) {
        return Duration.ofNanos(integer(name));
    }

    /** Returns the bytes of a Base64 string, or none if the field is absent. */
    public byte[] bytes(String name) {
        String text = string(name).replace("\r", "").replace("\n", "");
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw invalid(name, "expected Base64"); // the cause would quote a character of the value
        }
    }

    /** Returns an array of strings, which is empty if the field is absent. */
    public List<String> strings(String name) {
        JsonNode array = take(name, "an array of strings", JsonNode::isArray);
        List<String> values = new ArrayList<>();
        for (int i = 0; array != null && i < array.size(); i++) {
            values.add(text(path(name) + "[" + i + "]", array.get(i)));
        }
        return List.copyOf(values);
    }

    /** Returns an object of strings, such as labels, in the order of the request. Its keys keep their case. */
    public Map<String, String> stringMap(String name) {
        JsonNode object = take(name, "an object of strings", JsonNode::isObject);
        Map<String, String> values = new LinkedHashMap<>();
        if (object != null) {
            object.properties().forEach(e -> values.put(e.getKey(), text("value in " + path(name), e.getValue())));
        }
        return Collections.unmodifiableMap(values);
    }

    /** Returns the reader of a nested object, which is empty if the field is absent. */
    public JsonFields object(String name) {
        return optionalObject(name).orElseGet(() -> new JsonFields(path(name), Json.object()));
    }

    /** Returns the reader of a nested object, which may be empty, unless the field is absent. */
    public Optional<JsonFields> optionalObject(String name) {
        return Optional.ofNullable(take(name, "an object", JsonNode::isObject))
                .map(value -> children.computeIfAbsent(fold(name), _ -> List.of(at(path(name), value)))
                        .getFirst());
    }

    /** Returns the readers of an array of objects, which is empty if the field is absent. */
    public List<JsonFields> objects(String name) {
        JsonNode array = take(name, "an array of objects", JsonNode::isArray);
        if (array == null) {
            return List.of();
        }
        return children.computeIfAbsent(fold(name), _ -> {
            List<JsonFields> elements = new ArrayList<>();
            array.forEach(element -> elements.add(at(path(name) + "[" + elements.size() + "]", element)));
            return List.copyOf(elements);
        });
    }

    /**
     * Returns the paths of the fields that were not read and have a non-zero value, in this object and in those that
     * were read from it. An object is zero if all of its fields are.
     */
    public List<String> unread() {
        List<String> paths = new ArrayList<>();
        fields.forEach((key, field) -> {
            if (read.contains(key)) {
                children.getOrDefault(key, List.of()).forEach(child -> paths.addAll(child.unread()));
            } else if (!isZero(field.getValue())) {
                paths.add(path(field.getKey()));
            }
        });
        return paths;
    }

    private @Nullable JsonNode take(String name, String expected, Predicate<JsonNode> hasType) {
        read.add(fold(name));
        Map.Entry<String, JsonNode> field = fields.get(fold(name));
        if (field == null) {
            return null;
        }
        if (!hasType.test(field.getValue())) {
            throw wrongType(path(name), expected, field.getValue());
        }
        return field.getValue();
    }

    private static String text(String path, JsonNode value) {
        if (!value.isTextual() && !value.isNull()) {
            throw wrongType(path, "a string", value);
        }
        return value.isNull() ? "" : value.textValue();
    }

    private static boolean isZero(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT -> value.valueStream().allMatch(JsonFields::isZero);
            case ARRAY -> value.isEmpty();
            case STRING -> value.textValue().isEmpty();
            case NUMBER -> value.doubleValue() == 0;
            case BOOLEAN -> !value.booleanValue();
            default -> true;
        };
    }

    private static IllegalArgumentException wrongType(String path, String expected, JsonNode value) {
        return new IllegalArgumentException("invalid " + path + ": expected " + expected + ", but got a JSON "
                + fold(value.getNodeType().name()));
    }

    private static String fold(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}

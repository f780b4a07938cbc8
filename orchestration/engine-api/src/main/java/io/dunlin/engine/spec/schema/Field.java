package io.dunlin.engine.spec.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.json.JsonFields;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of one JSON field. As in Docker's answers, a field with its type's zero value is omitted unless it
 * is declared otherwise. An empty object is kept.
 *
 * @param children the fields of an object, or of each object in an array
 * @param choices the values that a string may have; empty if it may have any
 * @param fallback the value that replaces an absent or zero one, or null if the field is then omitted
 * @param keepsZero whether the zero value differs from an absent field
 * @param since the minor API version that introduced the field
 * @param maxSize the maximum number of elements or entries
 */
record Field(
        String name,
        Type type,
        List<Field> children,
        List<String> choices,
        @Nullable JsonNode fallback,
        boolean keepsZero,
        int since,
        int maxSize) {
    /** Bounds the time to build a task specification, which is quadratic in the number of an option's values. */
    private static final int DEFAULT_MAX_SIZE = 1000;

    enum Type {
        STRING,
        BOOLEAN,
        INTEGER,
        NUMBER,
        STRINGS,
        MAP,
        OBJECT,
        OBJECTS,
        /** A field of any type that Docker would honor. It is refused if it is set, so only its fallback is shown. */
        UNSUPPORTED
    }

    static Field of(String name, Type type, Field... children) {
        return new Field(name, type, List.of(children), List.of(), null, false, 0, DEFAULT_MAX_SIZE);
    }

    /** Declares a string that has one of the given values, ignoring case. The first is the default. */
    static Field choice(String name, String... choices) {
        return new Field(name, Type.STRING, List.of(), List.of(choices), TextNode.valueOf(choices[0]), false, 0, 0);
    }

    Field orElse(JsonNode value) {
        return new Field(name, type, children, choices, value, keepsZero, since, maxSize);
    }

    Field keepingZero() {
        return new Field(name, type, children, choices, fallback, true, since, maxSize);
    }

    Field since(int minorVersion) {
        return new Field(name, type, children, choices, fallback, keepsZero, minorVersion, maxSize);
    }

    Field atMost(int size) {
        return new Field(name, type, children, choices, fallback, keepsZero, since, size);
    }

    /** Reads this object's fields from a request, and checks their types. The result has the declared names. */
    ObjectNode read(JsonFields object) {
        ObjectNode result = Json.object();
        for (Field child : children) {
            if (child.type == Type.UNSUPPORTED) {
                object.refuse(child.name);
            } else if (object.has(child.name)) {
                JsonNode value = child.readFrom(object);
                if (child.type != Type.OBJECT && value.size() > child.maxSize) {
                    throw object.invalid(child.name, value.size() + " elements: the maximum is " + child.maxSize);
                }
                result.set(child.name, value);
            }
        }
        return result;
    }

    private JsonNode readFrom(JsonFields parent) {
        return switch (type) {
            case STRING -> TextNode.valueOf(choices.isEmpty() ? parent.string(name) : readChoice(parent));
            case BOOLEAN -> BooleanNode.valueOf(parent.bool(name));
            case INTEGER -> LongNode.valueOf(parent.integer(name));
            case NUMBER -> DoubleNode.valueOf(parent.number(name));
            case STRINGS -> Json.array(parent.strings(name));
            case MAP -> Json.object(parent.stringMap(name));
            case OBJECT -> read(parent.object(name));
            case OBJECTS ->
                Json.array()
                        .addAll(parent.objects(name).stream().map(this::read).toList());
            case UNSUPPORTED -> throw new AssertionError(name + " is never read");
        };
    }

    private String readChoice(JsonFields parent) {
        String value = parent.string(name).toLowerCase(Locale.ROOT);
        if (!value.isEmpty() && !choices.contains(value)) {
            throw parent.invalid(name, "the supported values are " + String.join(", ", choices));
        }
        return value;
    }

    /** Returns a copy of this object with its fields in order, defaults inserted and zero values omitted. */
    ObjectNode canonical(JsonNode object) {
        ObjectNode result = Json.object();
        for (Field child : children) {
            JsonNode value = object.get(child.name);
            if (value == null || (!child.keepsZero && child.isZero(value))) {
                value = child.fallback;
            }
            if (value != null) {
                result.set(child.name, value.isNull() ? value : child.canonicalValue(value));
            }
        }
        return result;
    }

    private boolean isZero(JsonNode value) {
        return switch (type) {
            case STRING -> value.asText().isEmpty();
            case BOOLEAN -> !value.asBoolean();
            case INTEGER, NUMBER -> value.asDouble() == 0;
            case STRINGS, MAP, OBJECTS -> value.isEmpty();
            case OBJECT, UNSUPPORTED -> false;
        };
    }

    private JsonNode canonicalValue(JsonNode value) {
        return switch (type) {
            case STRING, BOOLEAN, STRINGS, UNSUPPORTED -> value;
            case INTEGER -> LongNode.valueOf(value.asLong());
            case NUMBER -> value.canConvertToExactIntegral() ? LongNode.valueOf(value.asLong()) : value;
            case MAP -> {
                var sorted = new TreeMap<String, JsonNode>();
                value.forEachEntry(sorted::put);
                yield Json.object().setAll(sorted);
            }
            case OBJECT -> canonical(value);
            case OBJECTS -> {
                ArrayNode elements = Json.array();
                value.forEach(element -> elements.add(canonical(element)));
                yield elements;
            }
        };
    }

    /** Copies the fields that a client of the given minor API version cannot know, and therefore has not sent back. */
    void copyNewer(int minorVersion, JsonNode from, ObjectNode to) {
        for (Field child : children) {
            JsonNode value = from.get(child.name);
            if (value != null && child.since > minorVersion && !to.has(child.name)) {
                to.set(child.name, value.deepCopy());
            } else if (value != null && child.type == Type.OBJECT && to.get(child.name) instanceof ObjectNode nested) {
                child.copyNewer(minorVersion, value, nested);
            }
        }
    }
}

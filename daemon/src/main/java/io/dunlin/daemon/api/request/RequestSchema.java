package io.dunlin.daemon.api.request;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.spec.Confidential;
import io.dunlin.overlay.input.BadInput;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Validates a JSON object against a record's components before Jackson deserializes it. Jackson's own validation is
 * unsuitable: it coerces scalars, and its error messages expose Java class names and quote values that may be
 * passwords.
 *
 * <p>A component must be a string, a boolean, an integer, a list or map of strings, a map of such lists, or a record. It is optional unless
 * it is marked {@code @JsonProperty(required = true)}. The fields of a {@code @JsonUnwrapped} record are flattened into
 * the enclosing object.
 */
public final class RequestSchema {
    private RequestSchema() {}

    /** Returns the names of the fields that a record accepts, in order of declaration. */
    public static List<String> fieldNames(Class<?> type) {
        Stream<String> names = fields(type).map(RecordComponent::getName);
        return (Request.class.isAssignableFrom(type)
                        ? Stream.concat(Stream.of(RequestCodec.OPERATION_FIELD), names)
                        : names)
                .toList();
    }

    private static Stream<RecordComponent> fields(Class<?> type) {
        return Arrays.stream(type.getRecordComponents())
                .flatMap(each -> each.getAccessor().isAnnotationPresent(JsonUnwrapped.class)
                        ? fields(each.getType())
                        : Stream.of(each));
    }

    /** Throws {@link BadInput} for the first field that is unknown, missing or of the wrong type. */
    static void check(JsonNode json, Class<?> type) {
        if (!json.isObject()) {
            throw new BadInput("invalid value " + abbreviate(json) + ": expected an object");
        }
        List<String> known = fieldNames(type);
        json.fieldNames().forEachRemaining(name -> {
            if (!known.contains(name)) {
                throw new BadInput("unknown field \"" + name + "\": expected one of " + String.join(", ", known));
            }
        });
        fields(type).forEach(field -> checkField(json.path(field.getName()), field));
    }

    private static void checkField(JsonNode value, RecordComponent field) {
        JsonType shape = JsonType.of(field);
        if (value.isMissingNode() || value.isNull()) {
            JsonProperty property = field.getAccessor().getAnnotation(JsonProperty.class);
            if (property != null && property.required()) {
                throw new BadInput("missing field \"" + field.getName() + "\": expected " + shape.description);
            }
        } else if (!shape.matches(value)) {
            String quoted = field.isAnnotationPresent(Confidential.class) ? "" : abbreviate(value) + " ";
            throw new BadInput(
                    "invalid value " + quoted + "for \"" + field.getName() + "\": expected " + shape.description);
        } else if (shape == JsonType.RECORD) {
            check(value, field.getType());
        }
    }

    /**
     * Formats a JSON value for an error message, redacting objects and arrays that could contain a confidential value.
     */
    private static String abbreviate(JsonNode value) {
        if (value.isObject() && !value.isEmpty()) {
            return "{…}";
        }
        boolean hasText = value.valueStream().anyMatch(each -> each.isTextual() || each.isContainerNode());
        return hasText ? "[…]" : value.toString();
    }

    /** The JSON type required for a record component. */
    private enum JsonType {
        STRING("a string"),
        BOOLEAN("true or false"),
        INT("a 32-bit integer"),
        LONG("a 64-bit integer"),
        LIST("an array of strings"),
        MAP("an object with string values"),
        MAP_OF_LISTS("an object whose values are arrays of strings"),
        RECORD("an object");

        private final String description;

        JsonType(String description) {
            this.description = description;
        }

        static JsonType of(RecordComponent field) {
            Class<?> type = field.getType();
            if (type.isRecord()) {
                return RECORD;
            }
            return switch (type.getSimpleName()) {
                case "String" -> STRING;
                case "boolean", "Boolean" -> BOOLEAN;
                case "int", "Integer" -> INT;
                case "long", "Long" -> LONG;
                case "List" -> LIST;
                case "Map" -> hasListValues((ParameterizedType) field.getGenericType()) ? MAP_OF_LISTS : MAP;
                default -> throw new UnsupportedOperationException("a request field cannot have the type " + type);
            };
        }

        private static boolean hasListValues(ParameterizedType map) {
            return map.getActualTypeArguments()[1] instanceof ParameterizedType;
        }

        boolean matches(JsonNode value) {
            return switch (this) {
                case STRING -> value.isTextual();
                case BOOLEAN -> value.isBoolean();
                case INT -> value.isIntegralNumber() && value.canConvertToInt();
                case LONG -> value.isIntegralNumber() && value.canConvertToLong();
                case LIST -> value.isArray() && value.valueStream().allMatch(JsonNode::isTextual);
                case MAP -> value.isObject() && value.valueStream().allMatch(JsonNode::isTextual);
                case MAP_OF_LISTS -> value.isObject() && value.valueStream().allMatch(LIST::matches);
                case RECORD -> value.isObject();
            };
        }
    }
}

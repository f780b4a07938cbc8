package io.dunlin.daemon.api.request;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.spec.Confidential;
import io.dunlin.daemon.api.spec.SettingChange;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.service.ServiceSetting;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Validates a JSON object against a record's components before Jackson deserializes it. Jackson's own validation is
 * unsuitable: it coerces scalars, and its error messages expose Java class names and quote values that may be
 * passwords.
 *
 * <p>A component must be a string, a boolean, an integer, a list or map of strings, a map of such lists, or a record. It is optional unless
 * it is marked {@code @JsonProperty(required = true)}. The fields of a {@code @JsonUnwrapped} record are flattened into
 * the enclosing object. A {@link SettingChange} has a field for each of its settings.
 */
public final class RequestSchema {
    private RequestSchema() {}

    private record Field(String name, Class<?> type, Type genericType, boolean isRequired, boolean isConfidential) {}

    /** Returns the names of the fields that a record accepts, in the order in which error messages list them. */
    public static List<String> fieldNames(Class<?> type) {
        Stream<String> names = fields(type).map(Field::name);
        return (Request.class.isAssignableFrom(type)
                        ? Stream.concat(Stream.of(RequestCodec.OPERATION_FIELD), names)
                        : names)
                .toList();
    }

    private static Stream<Field> fields(Class<?> type) {
        Stream<Field> fields = type == SettingChange.class
                ? ServiceSetting.ROLLBACK.stream().map(RequestSchema::field)
                : Arrays.stream(type.getRecordComponents()).flatMap(RequestSchema::fields);
        boolean isSorted = type == TaskChange.class || type == SettingChange.class;
        return isSorted ? fields.sorted(Comparator.comparing(Field::name, TaskChange.FIELD_ORDER)) : fields;
    }

    private static Stream<Field> fields(RecordComponent component) {
        Class<?> type = component.getType();
        if (component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
            return type == SettingChange.class
                    ? SettingChange.UNNESTED.stream().map(RequestSchema::field)
                    : fields(type);
        }
        JsonProperty property = component.getAccessor().getAnnotation(JsonProperty.class);
        boolean isRequired = property != null && property.required();
        boolean isConfidential = component.isAnnotationPresent(Confidential.class);
        return Stream.of(new Field(component.getName(), type, component.getGenericType(), isRequired, isConfidential));
    }

    private static Field field(ServiceSetting setting) {
        Class<?> type = setting.isInteger() ? Integer.class : String.class;
        return new Field(setting.field(), type, type, false, false);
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
        fields(type).forEach(field -> checkField(json.path(field.name()), field));
    }

    private static void checkField(JsonNode value, Field field) {
        JsonType shape = JsonType.of(field);
        if (value.isMissingNode() || value.isNull()) {
            if (field.isRequired()) {
                throw new BadInput("missing field \"" + field.name() + "\": expected " + shape.description);
            }
        } else if (!shape.matches(value)) {
            String quoted = field.isConfidential() ? "" : abbreviate(value) + " ";
            throw new BadInput(
                    "invalid value " + quoted + "for \"" + field.name() + "\": expected " + shape.description);
        } else if (shape == JsonType.RECORD) {
            check(value, field.type());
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

    private enum JsonType {
        STRING("a string"),
        BOOLEAN("true or false"),
        INT("a 32-bit integer"),
        LONG("a 64-bit integer"),
        /** A query parameter of an HTTP request has the number as a string. */
        NUMBER("a number"),
        LIST("an array of strings"),
        MAP("an object with string values"),
        MAP_OF_LISTS("an object whose values are arrays of strings"),
        RECORD("an object");

        private final String description;

        JsonType(String description) {
            this.description = description;
        }

        static JsonType of(Field field) {
            Class<?> type = field.type();
            if (type.isRecord()) {
                return RECORD;
            }
            return switch (type.getSimpleName()) {
                case "String" -> STRING;
                case "boolean", "Boolean" -> BOOLEAN;
                case "int", "Integer" -> INT;
                case "long", "Long" -> LONG;
                case "JsonNode" -> NUMBER;
                case "List" -> LIST;
                case "Map" -> hasListValues((ParameterizedType) field.genericType()) ? MAP_OF_LISTS : MAP;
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
                case NUMBER -> value.isNumber() || value.isTextual();
                case LIST -> value.isArray() && value.valueStream().allMatch(JsonNode::isTextual);
                case MAP -> value.isObject() && value.valueStream().allMatch(JsonNode::isTextual);
                case MAP_OF_LISTS -> value.isObject() && value.valueStream().allMatch(LIST::matches);
                case RECORD -> value.isObject();
            };
        }
    }
}

package io.dunlin.daemon.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.errors.BadInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Takes the values out of a request. One that is of another kind than what is asked for, or that nobody asks for, is a {@link BadInput}: where it
 * would be passed over the node would do something else than it was told.
 */
public final class RequestFields {
    /** Fields whose values may be passwords, and are therefore never repeated in a message. */
    private static final Set<String> CONFIDENTIAL = Set.of("environment", "arguments", "program", "token", "data");

    private final JsonNode request;

    /**
     * Checks the names of the fields.
     *
     * @param allowed every field that may be there
     */
    public RequestFields(JsonNode request, String... allowed) {
        this.request = request;
        if (!request.isObject()) {
            throw new BadInput(shown(request) + " is no JSON object");
        }
        var known = List.of(allowed);
        request.fieldNames().forEachRemaining(field -> {
            if (!known.contains(field)) {
                throw new BadInput("\"" + field + "\": allowed here are " + String.join(", ", known));
            }
        });
    }

    /** Abbreviates a value that may contain a confidential one. */
    private static String shown(JsonNode value) {
        if (value.isObject() && !value.isEmpty()) {
            return "{…}";
        }
        boolean hasText = value.valueStream().anyMatch(each -> each.isTextual() || each.isContainerNode());
        return hasText ? "[…]" : value.toString();
    }

    private static BadInput mismatch(String field, JsonNode value, String expected) {
        return new BadInput(
                "\"" + field + "\"" + (CONFIDENTIAL.contains(field) ? "" : " " + shown(value)) + ": " + expected);
    }

    /** Whether a field is there, be it with an empty list. */
    public boolean has(String field) {
        return get(field) != null;
    }

    private @Nullable JsonNode get(String field) {
        JsonNode value = request.get(field);
        return value == null || value.isNull() ? null : value;
    }

    public String required(String field) {
        String value = text(field);
        if (value == null) {
            throw new BadInput("\"" + field + "\" is missing: a text");
        }
        return value;
    }

    public @Nullable String text(String field) {
        JsonNode value = get(field);
        if (value == null) {
            return null;
        }
        if (!value.isTextual()) {
            throw mismatch(field, value, "allowed is a text");
        }
        return value.textValue();
    }

    /**
     * Returns a value that has to be there, and is read by others.
     *
     * @param form what it looks like, for the message that it is missing
     */
    public JsonNode object(String field, String form) {
        JsonNode value = get(field);
        if (value == null) {
            throw new BadInput("\"" + field + "\" is missing: " + form);
        }
        return value;
    }

    /** None where the field is not there. */
    public List<String> texts(String field) {
        var texts = new ArrayList<String>();
        JsonNode value = get(field);
        if (value != null) {
            boolean isList = value.isArray() && value.valueStream().allMatch(JsonNode::isTextual);
            if (!isList) {
                throw mismatch(field, value, "allowed is a list of texts");
            }
            value.forEach(each -> texts.add(each.textValue()));
        }
        return texts;
    }

    /** Returns an object's texts by name; empty where the field is missing. */
    public Map<String, String> map(String field) {
        var texts = new LinkedHashMap<String, String>();
        JsonNode value = get(field);
        if (value != null) {
            if (!value.isObject() || !value.valueStream().allMatch(JsonNode::isTextual)) {
                throw mismatch(field, value, "allowed is an object of texts");
            }
            value.properties()
                    .forEach(each -> texts.put(each.getKey(), each.getValue().textValue()));
        }
        return texts;
    }

    /** False where the field is not there. */
    public boolean yesOrNo(String field) {
        JsonNode value = get(field);
        if (value != null && !value.isBoolean()) {
            throw mismatch(field, value, "allowed are true and false");
        }
        return value != null && value.booleanValue();
    }

    public @Nullable Integer whole(String field) {
        JsonNode value = get(field);
        if (value != null && !(value.isIntegralNumber() && value.canConvertToInt())) {
            throw mismatch(field, value, "allowed is a whole number");
        }
        return value == null ? null : value.intValue();
    }

    public @Nullable Duration millis(String field) {
        JsonNode value = get(field);
        if (value != null && !(value.isIntegralNumber() && value.canConvertToLong())) {
            throw mismatch(field, value, "allowed is a whole number of milliseconds");
        }
        return value == null ? null : Duration.ofMillis(value.longValue());
    }
}

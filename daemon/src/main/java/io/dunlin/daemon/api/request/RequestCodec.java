package io.dunlin.daemon.api.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.overlay.input.BadInput;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Converts request records to and from JSON.
 *
 * <p>Decoding is strict (see {@link RequestSchema}), because silently ignoring a misspelled field would change the
 * meaning of the request. An absent or null field is decoded as null, false, zero or an empty collection, depending on
 * the component's type. Encoding omits these default values, so that an older node accepts every request that does not
 * use a newer field.
 */
public final class RequestCodec {
    /** The name of the JSON field that identifies the operation. */
    public static final String OPERATION_FIELD = "ask";

    private static final JsonMapper JSON = mapper();

    private RequestCodec() {}

    private static JsonMapper mapper() {
        var builder = JsonMapper.builder()
                .disable(
                        DeserializationFeature
                                // RequestSchema rejects unknown fields, with a better error message.
                                .FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .defaultPropertyInclusion(include(JsonInclude.Include.NON_NULL));
        for (Class<?> type : List.of(List.class, Map.class)) {
            builder.withConfigOverride(
                    type,
                    rules -> rules.setIncludeAsProperty(include(JsonInclude.Include.NON_EMPTY))
                            .setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)));
        }
        for (Class<?> type : List.of(boolean.class, int.class)) {
            builder.withConfigOverride(
                    type, rules -> rules.setIncludeAsProperty(include(JsonInclude.Include.NON_DEFAULT)));
        }
        return builder.build();
    }

    private static JsonInclude.Value include(JsonInclude.Include rule) {
        return JsonInclude.Value.construct(rule, JsonInclude.Include.ALWAYS);
    }

    public static Operation operation(Class<?> type) {
        return Objects.requireNonNull(type.getAnnotation(Operation.class), type.getName());
    }

    /** Encodes a request in its wire format: a JSON object with the operation name and the request's fields. */
    public static ObjectNode encode(Request<?> request) {
        return JSON.createObjectNode()
                .put(OPERATION_FIELD, operation(request.getClass()).name())
                .setAll(encodeFields(request));
    }

    /**
     * Encodes the fields of a request or nested record as a JSON object, omitting fields that have their default value.
     */
    public static ObjectNode encodeFields(Object value) {
        return JSON.valueToTree(value);
    }

    /**
     * Deserializes a JSON object into a request record, or into one of the records nested in a request.
     *
     * @throws BadInput if a field is unknown, missing or of the wrong type
     */
    public static <T> T decode(JsonNode json, Class<T> type) {
        RequestSchema.check(json, type);
        try {
            return JSON.treeToValue(json, type);
        } catch (JsonProcessingException e) {
            // Use a generic message, because Jackson's message may quote a confidential value.
            throw new BadInput("invalid request: check the types of its fields", e);
        }
    }
}

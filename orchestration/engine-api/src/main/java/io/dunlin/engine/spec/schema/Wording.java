package io.dunlin.engine.spec.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/**
 * Records how a client's specification differs from the <em>plain</em> one that is rendered from the resulting service.
 * Clients expect their own text back: {@code docker service update --constraint-rm} compares strings, spaces included.
 *
 * <p>A wording is a tree of objects that follows the specification. Each leaf is an array of the plain value's checksum
 * and the client's value, which is missing if the client omitted the field. A leaf applies only while the checksum
 * matches, so it never hides a change that was made in another way. To stay small, and to hold no copy of a variable's
 * value, a leaf gives an unchanged array element by its index, and only the differing entries of the labels.
 */
public final class Wording {
    /** Several labels can express one setting, so the labels are valid only as a whole. */
    private static final String LABELS = "Labels";

    private Wording() {}

    /** Returns the wording that turns the plain specification into the written one. It is empty if they are equal. */
    public static ObjectNode between(JsonNode plain, JsonNode written) {
        ObjectNode wording = Json.object();
        for (String name : names(plain, written)) {
            JsonNode from = plain.path(name);
            JsonNode to = written.path(name);
            if (from.equals(to)) {
                continue;
            }
            if (from.isObject() && to.isObject() && !name.equals(LABELS)) {
                wording.set(name, between(from, to));
            } else if (to.isMissingNode()) {
                wording.putArray(name).add(checksum(from));
            } else {
                wording.putArray(name).add(checksum(from)).add(compress(from, to));
            }
        }
        return wording;
    }

    private static JsonNode compress(JsonNode from, JsonNode to) {
        if (from.isObject() && to.isObject()) {
            ObjectNode changes = Json.object();
            for (String name : names(from, to)) {
                if (!from.path(name).equals(to.path(name))) {
                    changes.set(name, to.get(name)); // A removed entry becomes null.
                }
            }
            return changes;
        }
        if (from.isArray() && to.isArray()) {
            Map<JsonNode, Integer> indexes = new HashMap<>();
            for (int i = 0; i < from.size(); i++) {
                indexes.put(from.get(i), i);
            }
            ArrayNode elements = Json.array();
            for (JsonNode element : to) {
                Integer index = indexes.get(element);
                elements.add(index == null ? element : elements.numberNode(index));
            }
            return elements;
        }
        return to;
    }

    /** Changes a plain specification in place, wherever the wording still applies. */
    public static void apply(JsonNode wording, ObjectNode plain) {
        wording.forEachEntry((name, change) -> {
            JsonNode from = plain.path(name);
            if (change.isObject() && from instanceof ObjectNode nested) {
                apply(change, nested);
            } else if (change.isArray() && change.path(0).asLong() == checksum(from)) {
                if (change.has(1)) {
                    plain.set(name, expand(from, change.get(1)));
                } else {
                    plain.remove(name);
                }
            }
        });
    }

    private static JsonNode expand(JsonNode from, JsonNode compressed) {
        if (from instanceof ObjectNode entries && compressed instanceof ObjectNode changes) {
            ObjectNode changed = entries.deepCopy().setAll(changes);
            return changed.removeNulls();
        }
        if (from.isArray() && compressed.isArray()) {
            ArrayNode elements = Json.array();
            compressed.forEach(element -> elements.add(element.isNumber() ? from.get(element.asInt()) : element));
            return elements;
        }
        return compressed;
    }

    private static Iterable<String> names(JsonNode one, JsonNode other) {
        var names = new TreeSet<String>();
        one.fieldNames().forEachRemaining(names::add);
        other.fieldNames().forEachRemaining(names::add);
        return names;
    }

    private static long checksum(JsonNode value) {
        if (value.isMissingNode()) {
            return 0;
        }
        var crc = new CRC32C();
        crc.update(value.toString().getBytes(StandardCharsets.UTF_8));
        return crc.getValue();
    }
}

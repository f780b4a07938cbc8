package io.dunlin.engine.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.swarm.Revision;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** Creates, parses and serializes JSON trees. */
public final class Json {
    private static final int MAX_DEPTH = 32;

    /** Bounds the size of a tree, which can otherwise be thirty times that of its text. */
    private static final int MAX_TOKENS = 30_000;

    private static final ObjectMapper CLIENTS = new ObjectMapper(JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES) // the cache of names would outlive the request
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxTokenCount(MAX_TOKENS)
                    .build())
            .build());
    private static final ObjectMapper ANSWERS = new ObjectMapper();

    private Json() {}

    /** Returns a new, empty object. */
    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Returns a new object with the given entries, sorted by key as Go writes maps. */
    public static ObjectNode object(Map<String, String> entries) {
        ObjectNode object = object();
        new TreeMap<>(entries).forEach(object::put);
        return object;
    }

    /** Returns the fields with which every swarm object begins. */
    public static ObjectNode header(String id, Revision revision) {
        ObjectNode object = object().put("ID", id);
        object.putObject("Version").put("Index", revision.index());
        return object.put("CreatedAt", DockerTime.format(revision.created()))
                .put("UpdatedAt", DockerTime.format(revision.updated()));
    }

    /** Returns a new, empty array. */
    public static ArrayNode array() {
        return JsonNodeFactory.instance.arrayNode();
    }

    /** Returns a new array of strings. */
    public static ArrayNode array(Iterable<String> values) {
        ArrayNode array = array();
        values.forEach(array::add);
        return array;
    }

    /**
     * Parses text that a client sent. Empty text gives a missing node.
     *
     * @throws IllegalArgumentException if the text is malformed or too complex; the message never quotes the text,
     *     which may hold a secret
     */
    public static JsonNode parse(byte[] text) {
        try {
            return CLIENTS.readTree(text);
        } catch (StreamConstraintsException e) {
            throw new IllegalArgumentException("the JSON is too complex: expected at most " + MAX_DEPTH + " levels and "
                    + MAX_TOKENS + " tokens, and no excessively long name or number");
        } catch (IOException e) {
            throw new IllegalArgumentException("invalid JSON" + position(e));
        }
    }

    /** Parses an answer of the host's engine, whose complexity is not limited. */
    public static JsonNode parseAnswer(byte[] text) throws IOException {
        try {
            return ANSWERS.readTree(text);
        } catch (JsonProcessingException e) {
            throw new IOException("the answer is not valid JSON" + position(e));
        }
    }

    private static String position(IOException e) {
        JsonLocation at = e instanceof JsonProcessingException json ? json.getLocation() : null;
        return at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
    }

    /** Serializes a tree as UTF-8, followed by a newline as in Docker's answers. */
    public static byte[] line(JsonNode tree) {
        try {
            byte[] text = ANSWERS.writeValueAsBytes(tree);
            byte[] line = Arrays.copyOf(text, text.length + 1);
            line[text.length] = '\n';
            return line;
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}

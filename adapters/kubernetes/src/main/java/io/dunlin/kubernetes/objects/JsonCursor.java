package io.dunlin.kubernetes.objects;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import org.jspecify.annotations.Nullable;

/**
 * Walks through a stream of JSON documents. A field whose value is null is skipped, because the API treats it as absent.
 *
 * <p>Malformed input throws a {@link ProtocolException} that quotes none of it, since a server could echo the token.
 */
final class JsonCursor implements Closeable {
    /** The maximum length of a name in the API. */
    static final int MAX_NAME_CHARS = 253;

    /** The maximum length of a field's name, and of any string that is not skipped. */
    static final int MAX_STRING_CHARS = 8192;

    private final JsonParser parser;

    JsonCursor(InputStream in) throws IOException {
        parser = factory().createParser(in);
    }

    /** Returns a factory that shares neither buffers nor field names with the rest of the JVM. */
    static JsonFactory factory() {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                .disable(JsonFactory.Feature.CHARSET_DETECTION)
                .recyclerPool(JsonRecyclerPools.nonRecyclingPool())
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNameLength(MAX_STRING_CHARS)
                        .maxStringLength(MAX_STRING_CHARS)
                        .build())
                .build();
    }

    /** Moves to the next document, and returns false at the end of the stream. */
    boolean nextDocument() throws IOException {
        return next() != null;
    }

    boolean isObject() {
        return parser.currentToken() == JsonToken.START_OBJECT;
    }

    /** Enters the current object, and continues like {@link #nextField}. */
    @Nullable
    String firstField() throws IOException {
        expect(parser.currentToken() == JsonToken.START_OBJECT, "an object");
        return nextField();
    }

    /** Moves to the next field's value and returns its name, or null at the end of the object. */
    @Nullable
    String nextField() throws IOException {
        while (next() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            if (next() != JsonToken.VALUE_NULL) {
                return name;
            }
        }
        return null;
    }

    /** Enters the current array, and continues like {@link #nextElement}. */
    boolean firstElement() throws IOException {
        expect(parser.currentToken() == JsonToken.START_ARRAY, "an array");
        return nextElement();
    }

    /** Moves to the next element, and returns false at the end of the array. */
    boolean nextElement() throws IOException {
        return next() != JsonToken.END_ARRAY;
    }

    String text() throws IOException {
        expect(parser.currentToken() == JsonToken.VALUE_STRING, "a string");
        try {
            return parser.getText();
        } catch (JsonProcessingException e) {
            throw malformed("a string of at most " + MAX_STRING_CHARS + " characters");
        }
    }

    String name() throws IOException {
        String name = text();
        expect(name.length() <= MAX_NAME_CHARS, "a shorter name");
        return name;
    }

    int number() throws IOException {
        expect(parser.currentToken() == JsonToken.VALUE_NUMBER_INT, "an integer");
        try {
            return parser.getIntValue();
        } catch (JsonProcessingException e) {
            throw malformed("an integer of 32 bits");
        }
    }

    boolean flag() throws IOException {
        JsonToken token = parser.currentToken();
        expect(token == JsonToken.VALUE_TRUE || token == JsonToken.VALUE_FALSE, "true or false");
        return token == JsonToken.VALUE_TRUE;
    }

    /** Skips the current value. */
    void skip() throws IOException {
        try {
            parser.skipChildren();
        } catch (JsonProcessingException e) {
            throw malformed("valid JSON");
        }
    }

    void expect(boolean condition, String expected) throws ProtocolException {
        if (!condition) {
            throw malformed(expected);
        }
    }

    private @Nullable JsonToken next() throws IOException {
        try {
            return parser.nextToken();
        } catch (JsonProcessingException e) {
            throw malformed("valid JSON");
        }
    }

    private ProtocolException malformed(String expected) {
        return new ProtocolException(
                "expected " + expected + " at byte " + parser.currentLocation().getByteOffset());
    }

    @Override
    public void close() throws IOException {
        parser.close();
    }
}

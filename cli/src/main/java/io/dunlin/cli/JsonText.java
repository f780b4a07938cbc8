package io.dunlin.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.daemon.errors.OneLine;

/** JSON that commands print: a terminal shows it, and does not obey it. A class of its own, as Jackson would else be loaded with every command. */
final class JsonText {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private JsonText() {}

    static String line(Object value) throws JsonProcessingException {
        return OneLine.json(JSON.writeValueAsString(value));
    }

    static String indented(Object value) throws JsonProcessingException {
        return OneLine.json(
                JSON.writer().with(SerializationFeature.INDENT_OUTPUT).writeValueAsString(value));
    }
}

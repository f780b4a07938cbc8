package io.dunlin.daemon.text;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.dunlin.daemon.api.reply.ReplyJson;
import io.dunlin.overlay.input.OneLine;

/**
 * Formats JSON output, escaping characters that a terminal would interpret. This is a separate class so that commands
 * load Jackson only when they need it.
 */
public final class JsonText {
    private JsonText() {}

    public static String line(Object value) throws JsonProcessingException {
        return OneLine.json(ReplyJson.MAPPER.writeValueAsString(value));
    }

    public static String indented(Object value) throws JsonProcessingException {
        return OneLine.json(ReplyJson.MAPPER
                .writer()
                .with(SerializationFeature.INDENT_OUTPUT)
                .writeValueAsString(value));
    }
}

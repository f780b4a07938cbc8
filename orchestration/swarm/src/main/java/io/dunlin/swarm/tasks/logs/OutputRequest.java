package io.dunlin.swarm.tasks.logs;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;

/**
 * A request for a task's log as plain text, which a manager of version 0.7.0 sends as JSON to the task's node.
 *
 * @param task the task ID
 * @param position the {@link TaskOutput} cursor to continue from, or an empty string to read the last lines
 * @param lines the number of lines to return if the position is empty
 * @param mostBytes the maximum size of the returned text, in bytes
 */
public record OutputRequest(String task, String position, int lines, int mostBytes) {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    static OutputRequest read(byte[] bytes) throws IOException {
        return JSON.readValue(bytes, OutputRequest.class);
    }

    static byte[] response(TaskOutput output) {
        try {
            return JSON.writeValueAsBytes(output);
        } catch (JacksonException e) {
            throw new IllegalStateException("cannot encode a task's output as JSON", e);
        }
    }
}

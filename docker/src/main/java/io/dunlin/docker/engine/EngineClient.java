package io.dunlin.docker.engine;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Asks Docker's daemon over its Unix socket. Each request has a connection of its own, and speaks HTTP/1.0 so that the answer ends with the connection and comes without chunks. Paths name no
 * version of the API: the daemon then speaks its newest. Any thread; blocks.
 *
 * @param socket such as {@code /run/docker.sock}
 */
public record EngineClient(Path socket) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int LONGEST_ANSWER = 8 << 20;
    private static final int BUFFER_SIZE = 1 << 16;
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3})[^\r\n]*\r\n");
    private static final String END_OF_HEAD = "\r\n\r\n";
    private static final int FIRST_ERROR = 400;

    /**
     * Returns the answer to a question.
     *
     * @param path with its query
     * @param limit for all of it
     * @throws EngineException the daemon refuses
     * @throws IOException it cannot be reached, or takes too long
     */
    public JsonNode get(String path, Duration limit) throws IOException {
        return ask("GET", path, null, limit);
    }

    /** The same for something that changes. */
    public JsonNode post(String path, @Nullable ObjectNode body, Duration limit) throws IOException {
        return ask("POST", path, body, limit);
    }

    /**
     * Has an image fetched. The daemon answers at once, and tells how it goes, line by line.
     *
     * @throws IOException also if the last line says that it failed
     */
    public void pull(String path, Duration limit) throws IOException {
        JsonNode last = post(path, null, limit);
        if (last.has("errorDetail") || last.has("error")) { // The second is deprecated since API 1.48.
            throw new IOException(last.path("errorDetail")
                    .path("message")
                    .asText(last.path("error").asText("the pull failed")));
        }
    }

    /** Has something removed. */
    public void delete(String path, Duration limit) throws IOException {
        var _ = ask("DELETE", path, null, limit);
    }

    /**
     * Opens a response that is not JSON and may be of any length. The caller closes the stream.
     *
     * @param limit for the request and for reading all of the response
     */
    public InputStream open(String path, Duration limit) throws IOException {
        return send("GET", path, null, limit);
    }

    private JsonNode ask(String method, String path, @Nullable ObjectNode body, Duration limit) throws IOException {
        try (InputStream response = send(method, path, body, limit)) {
            return lastOf(text(response, method + " " + path));
        }
    }

    private static String text(InputStream response, String request) throws IOException {
        byte[] all = response.readNBytes(LONGEST_ANSWER + 1);
        if (all.length > LONGEST_ANSWER) {
            throw new IOException(request + ": the response is longer than " + LONGEST_ANSWER + " bytes");
        }
        return new String(all, StandardCharsets.UTF_8);
    }

    /** Returns the body of a successful response. */
    private InputStream send(String method, String path, @Nullable ObjectNode body, Duration limit) throws IOException {
        byte[] content = body == null ? new byte[0] : JSON.writeValueAsBytes(body);
        String head =
                method + " " + path + " HTTP/1.0\r\nHost: docker\r\nContent-Type: application/json\r\nContent-Length: "
                        + content.length + END_OF_HEAD;
        var connection = new Connection(socket, limit);
        try {
            connection.send(head.getBytes(StandardCharsets.US_ASCII), content);
            var response = new BufferedInputStream(connection, BUFFER_SIZE);
            Matcher status = STATUS.matcher(head(response));
            if (!status.lookingAt()) {
                throw connection.failed(new IOException("no HTTP"));
            }
            int code = Integer.parseInt(status.group(1));
            if (code >= FIRST_ERROR) {
                String request = method + " " + path;
                String message = lastOf(text(response, request))
                        .path("message")
                        .asText(status.group().strip());
                throw new EngineException(code, request + ": " + message);
            }
            return response;
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Reads the status line and the headers. Returns an empty string if they are incomplete. */
    private static String head(InputStream response) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf(END_OF_HEAD, head.length() - END_OF_HEAD.length()) < 0) {
            int next = response.read();
            if (next < 0 || head.length() == BUFFER_SIZE) {
                return "";
            }
            head.append((char) next);
        }
        return head.toString();
    }

    /** An answer that comes little by little has several values: the last one says how it ended. */
    private static JsonNode lastOf(String body) throws IOException {
        JsonNode last = JSON.createObjectNode();
        try (JsonParser values = JSON.createParser(body)) {
            while (values.nextToken() != null) {
                last = JSON.readTree(values);
            }
        }
        return last;
    }
}

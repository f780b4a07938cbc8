package io.dunlin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.testkit.NamespaceLab;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Headless Chromium in a network namespace, from which it can reach only the test's own programs. It is controlled
 * through the DevTools protocol on its standard input and output, where each message ends with a zero byte. Not
 * thread-safe.
 */
final class Browser {
    /** The error that Chromium returns while it navigates between pages. */
    private static final String NO_PAGE = "Cannot find default execution context";

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final InputStream answers;
    private final OutputStream commands;
    private final String session;
    private int number;

    /**
     * Starts the browser and opens a page.
     *
     * @param profile the directory for the browser's profile
     */
    Browser(NamespaceLab lab, String host, Path profile, int width, int height, String url) {
        Process process = lab.start(
                host,
                "sh",
                "-c",
                "mkdir " + profile + "; TMPDIR=" + profile
                        + " exec chromium --headless --no-sandbox --disable-gpu --disable-dev-shm-usage --no-first-run --disable-sync"
                        + " --disable-background-networking --disable-component-update --remote-debugging-pipe"
                        + " --hide-scrollbars"
                        + " --user-data-dir=" + profile + " --window-size=" + width + "," + height
                        + " 3<&0 4>&1 >/dev/null 2>&1");
        this.answers = process.getInputStream();
        this.commands = process.getOutputStream();
        String target = call("", "Target.createTarget", JSON.createObjectNode().put("url", url))
                .path("targetId")
                .asText();
        this.session = call(
                        "",
                        "Target.attachToTarget",
                        JSON.createObjectNode().put("targetId", target).put("flatten", true))
                .path("sessionId")
                .asText();
    }

    /**
     * Evaluates an expression in the page, awaiting it if it is a promise. Returns the value as text, or an empty
     * string if the page has not loaded yet.
     */
    String evaluate(String expression) {
        JsonNode answer = call(
                session,
                "Runtime.evaluate",
                JSON.createObjectNode()
                        .put("expression", "Promise.resolve(" + expression + ").then(String)")
                        .put("awaitPromise", true));
        return answer.path("result").path("value").asText();
    }

    /** Changes the size of the page, which unlike that of the window can be as small as a phone's. */
    void resize(int width, int height) {
        ObjectNode size = JSON.createObjectNode().put("width", width).put("height", height);
        call(
                session,
                "Emulation.setDeviceMetricsOverride",
                size.put("deviceScaleFactor", 1).put("mobile", false));
    }

    /** Saves a PNG image of an element. */
    void screenshot(String selector, Path file) throws IOException {
        String box =
                evaluate("(({x, y, width, height}) => JSON.stringify({x, y: y + scrollY, width, height, scale: 1}))"
                        + "(document.querySelector('" + selector + "').getBoundingClientRect())");
        ObjectNode options = JSON.createObjectNode().put("captureBeyondViewport", true);
        options.set("clip", JSON.readTree(box));
        Files.write(
                file,
                call(session, "Page.captureScreenshot", options).path("data").binaryValue());
    }

    private JsonNode call(String session, String method, ObjectNode parameters) {
        number++;
        ObjectNode command = JSON.createObjectNode().put("id", number).put("method", method);
        command.set("params", parameters);
        if (!session.isEmpty()) {
            command.put("sessionId", session);
        }
        try {
            commands.write((command + "\0").getBytes(StandardCharsets.UTF_8));
            commands.flush();
            while (true) {
                JsonNode answer = JSON.readTree(read());
                if (answer.path("id").asInt() == number) {
                    if (answer.path("error").path("message").asText().contains(NO_PAGE)) {
                        return answer.path("result");
                    }
                    if (answer.has("error")) {
                        throw new AssertionError(method + ": " + answer.path("error"));
                    }
                    return answer.path("result");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(method, e);
        }
    }

    private String read() throws IOException {
        var message = new ByteArrayOutputStream();
        for (int next = answers.read(); next != 0; next = answers.read()) {
            if (next < 0) {
                throw new IOException("the browser has ended");
            }
            message.write(next);
        }
        return message.toString(StandardCharsets.UTF_8);
    }
}

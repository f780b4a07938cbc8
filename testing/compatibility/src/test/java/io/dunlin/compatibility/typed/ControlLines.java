package io.dunlin.compatibility.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sends each listed request to a real control socket, and lists the fields of the requests and responses:
 * <pre>
 * request {"ask":"drain","service":"web","backend":"web.1","millis":5000}
 * request field drain millis
 * answer drain services[].backends[].state
 * </pre>
 */
final class ControlLines {
    static final String REQUEST = "request {";

    private static final String WRONG = "\"no-such-thing\":1}";
    private static final Pattern REQUEST_NAMES = Pattern.compile("unknown request .* to be one of (.*)");
    private static final Pattern FIELDS = Pattern.compile("unknown field .*: expected one of (.*)");

    private final ExampleNode node;
    private final Set<String> lines = new TreeSet<>();

    private ControlLines(ExampleNode node) {
        this.node = node;
    }

    /**
     * Returns the lines that describe the current control API.
     *
     * @param listed the lines whose requests are sent, in order; a rejected request is omitted from the result
     */
    static Set<String> current(ExampleNode node, Collection<String> listed) throws IOException {
        var control = new ControlLines(node);
        var known = new HashSet<String>();
        for (String line : listed) {
            if (line.startsWith(REQUEST)) {
                known.add(control.attempt(line));
            }
        }
        // The error for an unknown request lists all known requests.
        List<String> asks = REQUEST_NAMES
                .matcher(control.errorFor("{}"))
                .results()
                .flatMap(found -> Stream.of(found.group(1).split(", ", -1)))
                .toList();
        if (asks.isEmpty()) {
            throw new AssertionError("the node does not list its requests: " + control.errorFor("{}"));
        }
        for (String ask : asks) {
            if (!known.contains(ask)) {
                control.lines.add(REQUEST + "\"ask\":\"" + ask + "\"}");
            }
            control.fields(ask, "{\"ask\":\"" + ask + "\"," + WRONG);
        }
        control.fields(
                "create-service service", "{\"ask\":\"create-service\",\"service\":{\"name\":\"x\"," + WRONG + "}");
        return control.lines;
    }

    private String attempt(String line) throws IOException {
        String request = line.substring(REQUEST.length() - 1);
        String ask = JsonMapper.builder().build().readTree(request).path("ask").asText();
        List<JsonNode> answers = node.ask(request);
        if (answers.stream().noneMatch(answer -> answer.has("error"))) {
            lines.add(line);
            answers.forEach(answer -> Names.in(answer).forEach(name -> lines.add("answer " + ask + " " + name)));
        }
        return ask;
    }

    private void fields(String of, String wrongRequest) {
        FIELDS.matcher(errorFor(wrongRequest))
                .results()
                .flatMap(found -> Stream.of(found.group(1).split(", ", -1)))
                .forEach(field -> lines.add("request field " + of + " " + field));
    }

    private String errorFor(String request) {
        return node.ask(request).getFirst().path("error").asText();
    }
}

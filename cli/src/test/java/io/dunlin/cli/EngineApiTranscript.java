package io.dunlin.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dunlin.testkit.Program;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Turns the result of a Docker command into lines that are equal for equivalent swarms. IDs, times and version indexes
 * become placeholders, the padding of tables is removed, and JSON becomes one line for each value, such as
 * {@code Spec.Mode.Replicated.Replicas = 2}.
 */
final class EngineApiTranscript {
    private static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    private static final Pattern JSON_START = Pattern.compile("\\[\\s*[{\\]]|\\{\\s*\"");

    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

    private record Placeholder(Pattern pattern, String text) {
        Placeholder(String pattern, String text) {
            this(Pattern.compile(pattern), text);
        }
    }

    private static final List<Placeholder> PLACEHOLDERS = List.of(
            new Placeholder("\\s+", " "),
            // Docker repeats the status of its internal gRPC call in front of many errors.
            new Placeholder("rpc error: code = \\w+ desc = ", ""),
            new Placeholder("SWMTKN-1-[0-9a-z]{50}-[0-9a-z]{25}", "<token>"),
            new Placeholder("(?<=Issuer ?Public ?Key(: | = \")|Issuer ?Subject(: | = \"))[\\w+/=]+", "<base64>"),
            new Placeholder("\\b[0-9a-f]{64}\\b", "<container>"),
            new Placeholder("\\b[0-9a-z]{25}\\b", "<id>"),
            // A short ID can look like a word, so it is recognized only in the first column and in a task's name.
            new Placeholder("^[0-9a-z]{12}(?= |$)|(?<=\\.)[0-9a-z]{12}(?=@)", "<short id>"),
            // The year 1 is Go's zero time, which stands for a missing value.
            new Placeholder("2\\d{3}-\\d\\d-\\d\\d[T ][\\d:.]+(Z|[+-]\\d\\d:\\d\\d| [+-]\\d{4} \\w+)", "<time>"),
            new Placeholder("(?i)(less than a|about an?|\\d+) (second|minute)s? ago", "<age>"),
            new Placeholder("(?<=PID = )[1-9]\\d*", "<pid>"),
            new Placeholder("(?<=Addr = \"10\\.\\d\\.\\d\\.)\\d+", "<host>"),
            new Placeholder("(?<=Version\\.Index = )[1-9]\\d*", "<index>"));

    private EngineApiTranscript() {}

    /** Returns the exit status, followed by the normalized lines of the output that are not blank. */
    static List<String> of(Program.Result result) {
        var lines = new ArrayList<>(List.of("exit " + result.status()));
        String output = CERTIFICATE.matcher(result.output()).replaceAll("<certificate>");
        if (result.status() == 0 && JSON_START.matcher(output).lookingAt()) {
            JsonNode tree = parse(output);
            flatten("", tree.isArray() && tree.size() == 1 ? tree.get(0) : tree, lines);
        } else {
            lines.addAll(output.lines().toList());
        }
        return lines.stream()
                .filter(line -> !line.isBlank())
                .map(EngineApiTranscript::normalize)
                .toList();
    }

    private static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(text, e);
        }
    }

    private static void flatten(String path, JsonNode node, List<String> lines) {
        if (node.isEmpty()) {
            lines.add(path + " = " + node);
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                flatten(path + "[" + i + "]", node.get(i), lines);
            }
        } else {
            node.forEachEntry((key, value) -> flatten(path.isEmpty() ? key : path + "." + key, value, lines));
        }
    }

    private static String normalize(String line) {
        String text = line.strip();
        for (Placeholder placeholder : PLACEHOLDERS) {
            text = placeholder.pattern().matcher(text).replaceAll(placeholder.text());
        }
        return text;
    }
}

package io.dunlin.compatibility.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the keys of node.yaml, and the values of the keys that accept a fixed set:
 * <pre>
 * node.yaml gossip.profile
 * node.yaml gossip.profile: lan
 * </pre>
 *
 * <p>The lines are taken from the program's own error messages. The parser is given a file that has every key and one
 * invalid entry, and it reports the valid alternatives.
 */
final class NodeFileLines {
    static final String KIND = "node.yaml ";

    private static final String WRONG = "no-such-thing";
    private static final Pattern KEYS = Pattern.compile("unknown key .* allowed here: (.*)");
    private static final Pattern WORDS =
            Pattern.compile(".*: expected (?:one of )?([\\w:-]+(?:(?:, | or )[\\w:-]+)+)$");

    private final YAMLMapper yaml = new YAMLMapper();
    private final Set<String> lines = new TreeSet<>();
    private final JsonNode document;

    private NodeFileLines(String file) throws IOException {
        document = yaml.readTree(file);
    }

    /**
     * Returns the lines that describe the current configuration format.
     *
     * @param file the text of a valid configuration file that has every key
     */
    static Set<String> current(String file) throws IOException {
        NodeFile.parse("node.yaml", file);
        var reading = new NodeFileLines(file);
        reading.explore("", reading.document);
        return reading.lines;
    }

    /** Returns one line for each key in a file. */
    static Set<String> in(String file) throws IOException {
        var keys = new TreeSet<String>();
        Names.in(new YAMLMapper().readTree(file)).forEach(name -> keys.add(KIND + name));
        return keys;
    }

    private void explore(String path, JsonNode node) throws IOException {
        if (node instanceof ObjectNode mapping) {
            mapping.put(WRONG, 1);
            allowed(KEYS).forEach(key -> lines.add(KIND + path + key));
            mapping.remove(WRONG);
            for (var entry : mapping.properties()) {
                JsonNode right = entry.getValue();
                if (right.isValueNode()) {
                    entry.setValue(new TextNode(WRONG));
                    allowed(WORDS).forEach(word -> lines.add(KIND + path + entry.getKey() + ": " + word));
                    entry.setValue(right);
                } else {
                    explore(path + entry.getKey() + (right.isArray() ? "[]." : "."), right);
                }
            }
        } else if (node instanceof ArrayNode list) {
            for (JsonNode item : list) {
                explore(path, item);
            }
        }
    }

    /**
     * Parses the modified document, and returns the alternatives listed in the error message if it matches the pattern.
     */
    private Stream<String> allowed(Pattern errorPattern) throws IOException {
        try {
            NodeFile.parse("node.yaml", yaml.writeValueAsString(document));
        } catch (BadInput e) {
            Matcher found = errorPattern.matcher(String.valueOf(e.getMessage()));
            return found.find() ? Stream.of(found.group(1).split(", | or ", -1)) : Stream.empty();
        }
        return Stream.empty();
    }
}

package io.dunlin.daemon.config;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * Parses one YAML document into {@link YamlNode}s.
 *
 * <p>Data binding is not used because it discards the line numbers that error messages need, and accepts a quoted
 * number as a number. Aliases are rejected because nine nested ones can expand a short file to a gigabyte.
 */
final class YamlReader {
    /** The maximum file size, which is enough for a node with ten thousand endpoints. */
    static final int MAX_BYTES = 4 << 20;

    /** The maximum nesting depth. A valid configuration has four levels. */
    private static final int MAX_DEPTH = 16;

    private final String file;
    private final String text;
    private final YAMLParser parser;

    /**
     * The cached result of the last conversion from the parser's code point offset to a char index in the text. Without
     * the cache, each conversion would scan from the start of the text, which takes minutes for a large file.
     */
    private int foundIndex;

    private int foundCodePoint;

    private YamlReader(String file, String text, YAMLParser parser) {
        this.file = file;
        this.text = text;
        this.parser = parser;
    }

    /**
     * Parses a document whose root is a mapping.
     *
     * @param file the file name to use in error messages
     * @throws BadInput if the text is not a YAML mapping
     */
    static YamlNode.Mapping read(String file, String text) {
        var limits = new LoaderOptions();
        limits.setCodePointLimit(MAX_BYTES); // SnakeYAML's default limit is lower than MAX_BYTES
        try (var parser = YAMLFactory.builder().loaderOptions(limits).build().createParser(text)) {
            return new YamlReader(file, text, parser).document();
        } catch (JacksonException e) {
            throw new BadInput(malformed(file, e), e);
        } catch (IOException e) {
            throw new BadInput(file + ": invalid YAML: " + e.getMessage(), e);
        }
    }

    /**
     * Formats a syntax error as one line with its exact location. The parser's own message has several lines and points
     * to the start of the enclosing node.
     */
    private static String malformed(String file, JacksonException e) {
        if (e.getCause() instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
            return file + ":" + (marked.getProblemMark().getLine() + 1) + ": invalid YAML: " + marked.getProblem();
        }
        JsonLocation at = e.getLocation();
        return file + (at == null ? "" : ":" + at.getLineNr()) + ": invalid YAML: " + e.getOriginalMessage();
    }

    private YamlNode.Mapping document() throws IOException {
        if (parser.nextToken() == null) {
            throw new BadInput(
                    file
                            + " is empty: a configuration file starts with \"node: NAME\" (overlay-node run --help shows an example)");
        }
        YamlNode root = value(0);
        if (!(root instanceof YamlNode.Mapping mapping)) {
            throw new BadInput(
                    file + ":" + root.line() + ": " + root.kind()
                            + " is not a node configuration, which starts with \"node: NAME\" (overlay-node run --help shows an example)");
        }
        if (parser.nextToken() != null) {
            throw new BadInput(file + ":" + line() + ": unexpected second YAML document: a file configures one node");
        }
        return mapping;
    }

    private YamlNode value(int depth) throws IOException {
        int line = line();
        if (parser.isCurrentAlias()) {
            throw new BadInput(file + ":" + line + ": aliases (*) are not supported: repeat the value instead");
        }
        if (depth > MAX_DEPTH) {
            throw new BadInput(file + ":" + line + ": nested deeper than " + MAX_DEPTH + " levels");
        }
        return switch (parser.currentToken()) {
            case START_OBJECT -> mapping(line, depth);
            case START_ARRAY -> sequence(line, depth);
            case VALUE_NULL -> new YamlNode.Empty(line);
            case VALUE_NUMBER_INT -> new YamlNode.Scalar(line, parser.getText(), true);
            case VALUE_STRING -> new YamlNode.Scalar(line, parser.getText(), isNumberWithLeadingZero());
            case VALUE_NUMBER_FLOAT, VALUE_TRUE, VALUE_FALSE -> new YamlNode.Scalar(line, parser.getText(), false);
            case null, default -> throw new BadInput(file + ":" + line + ": unexpected " + parser.currentToken());
        };
    }

    /**
     * Returns whether the current token is an unquoted number with a leading zero, such as 04789. The parser follows
     * YAML 1.1, where a leading 0 means octal; because 8 is not an octal digit, it reports 04789 as a string, just like
     * the quoted "04789". In YAML 1.2, the unquoted form is the number 4789.
     */
    private boolean isNumberWithLeadingZero() throws IOException {
        if (!parser.getText().matches("0\\d+")) {
            return false;
        }
        int codePoint = (int) parser.currentTokenLocation().getCharOffset();
        foundIndex = text.offsetByCodePoints(foundIndex, codePoint - foundCodePoint);
        foundCodePoint = codePoint;
        return text.startsWith(parser.getText(), foundIndex);
    }

    private YamlNode mapping(int line, int depth) throws IOException {
        Map<String, YamlNode.Entry> entries = new LinkedHashMap<>();
        for (@Nullable JsonToken token = parser.nextToken();
                token == JsonToken.FIELD_NAME;
                token = parser.nextToken()) {
            String key = parser.currentName();
            int keyLine = line();
            parser.nextToken();
            var entry = new YamlNode.Entry(keyLine, value(depth + 1));
            var earlier = entries.putIfAbsent(key, entry);
            if (earlier != null) {
                throw new BadInput(file + ":" + keyLine + ": duplicate key \"" + key + "\" (first defined on line "
                        + earlier.line() + "): keep one");
            }
        }
        return new YamlNode.Mapping(line, entries);
    }

    private YamlNode sequence(int line, int depth) throws IOException {
        var items = new ArrayList<YamlNode>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            items.add(value(depth + 1));
        }
        return new YamlNode.Sequence(line, items);
    }

    private int line() {
        return parser.currentTokenLocation().getLineNr();
    }
}

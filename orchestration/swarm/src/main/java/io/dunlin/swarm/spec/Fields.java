package io.dunlin.swarm.spec;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reads and writes the {@code KEY=VALUE,KEY=VALUE} syntax of options such as {@code --mount}. As in CSV, a field that
 * contains a comma is enclosed in double quotes, and a double quote inside it is doubled.
 */
public final class Fields {
    private Fields() {}

    /**
     * Returns the fields in order. Keys are in lower case, and a field without "=" has an empty value.
     *
     * @throws IllegalArgumentException if a quote is not closed
     */
    public static List<Map.Entry<String, String>> parse(String text) {
        var fields = new ArrayList<Map.Entry<String, String>>();
        var field = new StringBuilder();
        boolean isQuoted = false;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (isQuoted && text.startsWith("\"\"", i)) {
                field.append('"');
                i++;
            } else if (next == '"' && (isQuoted || field.isEmpty())) {
                isQuoted = !isQuoted;
            } else if (next == ',' && !isQuoted) {
                fields.add(field(field.toString()));
                field.setLength(0);
            } else {
                field.append(next);
            }
        }
        if (isQuoted) {
            throw new IllegalArgumentException("a double quote is not closed");
        }
        fields.add(field(field.toString()));
        return fields;
    }

    private static Map.Entry<String, String> field(String text) {
        String[] pair = text.split("=", 2);
        return Map.entry(pair[0].strip().toLowerCase(Locale.ROOT), pair.length < 2 ? "" : pair[1]);
    }

    /** Joins fields of the form {@code KEY=VALUE}, quoting those that need it. */
    public static String join(List<String> fields) {
        return fields.stream()
                .map(field ->
                        field.contains(",") || field.contains("\"") ? '"' + field.replace("\"", "\"\"") + '"' : field)
                .collect(Collectors.joining(","));
    }
}

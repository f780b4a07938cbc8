package io.dunlin.daemon.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A node of a YAML document, with its line number. */
sealed interface YamlNode {
    int line();

    /** Describes the node for error messages, for example "a list". */
    String kind();

    /** Returns the content in a canonical form that does not depend on line numbers or key order. */
    String text();

    /** A mapping with unique keys, in file order. */
    record Mapping(int line, Map<String, Entry> entries) implements YamlNode {
        @Override
        public String kind() {
            return "a mapping";
        }

        @Override
        public String text() {
            return settings("").toString();
        }

        /**
         * Flattens this mapping into a map keyed by dotted path, such as {@code dataPath.port}. The top-level key
         * {@code excludedKey} is omitted.
         */
        Map<String, String> settings(String excludedKey) {
            var settings = new TreeMap<String, String>();
            entries.forEach((key, entry) -> {
                if (key.equals(excludedKey)) {
                    return;
                }
                if (entry.value() instanceof Mapping nested && !nested.entries().isEmpty()) {
                    nested.settings("").forEach((below, text) -> settings.put(key + "." + below, text));
                } else {
                    settings.put(key, entry.value().text());
                }
            });
            return settings;
        }
    }

    /** A mapping value and the line number of its key. */
    record Entry(int line, YamlNode value) {}

    record Sequence(int line, List<YamlNode> items) implements YamlNode {
        @Override
        public String kind() {
            return "a list";
        }

        @Override
        public String text() {
            return items.stream().map(YamlNode::text).toList().toString();
        }
    }

    /**
     * A scalar value as written in the file.
     *
     * @param isInteger whether the value is an unquoted integer
     */
    record Scalar(int line, String text, boolean isInteger) implements YamlNode {
        @Override
        public String kind() {
            return "\"" + text + "\"";
        }
    }

    /** A YAML null, which represents a key without a value. */
    record Empty(int line) implements YamlNode {
        @Override
        public String kind() {
            return "an empty value";
        }

        @Override
        public String text() {
            return "";
        }
    }
}

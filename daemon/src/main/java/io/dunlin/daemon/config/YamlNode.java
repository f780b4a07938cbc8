package io.dunlin.daemon.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A piece of a YAML document that knows the line it stands on. */
sealed interface YamlNode {
    int line();

    /** What it is, for a person who wrote something else there. */
    String kind();

    /** What it says, whatever line it stands on and in whatever order its keys are. */
    String text();

    /** Keys in the order of the file; none comes twice. */
    record Mapping(int line, Map<String, Entry> entries) implements YamlNode {
        @Override
        public String kind() {
            return "a mapping";
        }

        @Override
        public String text() {
            return settings("").toString();
        }

        /** The texts of all single values and lists in it by their keys, such as {@code dataPath.port}, but for those of one key. */
        Map<String, String> settings(String leftOut) {
            var settings = new TreeMap<String, String>();
            entries.forEach((key, entry) -> {
                if (key.equals(leftOut)) {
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

    /** A value and the line of its key. */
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
     * A single value as it stands in the file.
     *
     * @param whole written as a whole number, without quotes
     */
    record Scalar(int line, String text, boolean whole) implements YamlNode {
        @Override
        public String kind() {
            return "\"" + text + "\"";
        }
    }

    /** A key without a value. */
    record Nothing(int line) implements YamlNode {
        @Override
        public String kind() {
            return "nothing";
        }

        @Override
        public String text() {
            return "";
        }
    }
}

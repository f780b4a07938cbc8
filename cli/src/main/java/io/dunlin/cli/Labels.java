package io.dunlin.cli;

import io.dunlin.overlay.input.BadInput;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Parses the labels of services, endpoints and configs. */
final class Labels {
    private Labels() {}

    /**
     * Parses labels of the form {@code KEY=VALUE}. As in Docker, a bare key has an empty value.
     *
     * @param option the flag, for error messages
     * @throws BadInput if a key is empty
     */
    static Map<String, String> parse(String option, List<String> labels) {
        var parsed = new TreeMap<String, String>();
        for (String label : labels) {
            String[] pair = label.split("=", 2);
            if (pair[0].isBlank()) {
                throw new BadInput("invalid " + option + " \"" + label + "\": expected KEY=VALUE");
            }
            parsed.put(pair[0].strip(), pair.length == 1 ? "" : pair[1]);
        }
        return parsed;
    }
}

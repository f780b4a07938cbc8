package io.dunlin.swarm;

import io.dunlin.common.text.Excerpt;
import io.dunlin.swarm.spec.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A network of a service's tasks.
 *
 * @param name the network's name
 * @param aliases further names under which the service is known in this network
 */
public record NetworkAttachment(String name, List<String> aliases) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}");
    private static final int MAX_ALIASES = 16;

    public NetworkAttachment {
        aliases = aliases.stream().distinct().toList();
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("\"" + Excerpt.of(name) + "\" is not a network name");
        }
        for (String alias : aliases) {
            if (!NAME.matcher(alias).matches() || alias.contains("..") || alias.endsWith(".")) {
                throw new IllegalArgumentException("alias \"" + Excerpt.of(alias)
                        + "\": expected a name of up to 63 letters, digits, dots, underscores and hyphens");
            }
        }
        if (aliases.size() > MAX_ALIASES) {
            throw new IllegalArgumentException(
                    aliases.size() + " aliases in network " + name + ": the maximum is " + MAX_ALIASES);
        }
    }

    /** Returns an attachment to the named network, with the given aliases. */
    public static NetworkAttachment of(String name, String... aliases) {
        return new NetworkAttachment(name, List.of(aliases));
    }

    /**
     * Parses a network name, or {@code name=NAME,alias=ALIAS} with any number of aliases.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    public static NetworkAttachment parse(String text) {
        if (!text.contains("=")) {
            return of(text.strip());
        }
        String name = "";
        var aliases = new ArrayList<String>();
        for (Map.Entry<String, String> field : Fields.parse(text)) {
            switch (field.getKey()) {
                case "name" -> name = field.getValue().strip();
                case "alias" -> aliases.add(field.getValue().strip());
                default ->
                    throw new IllegalArgumentException(
                            "unknown field \"" + Excerpt.of(field.getKey()) + "\": expected name=NAME[,alias=ALIAS]");
            }
        }
        return new NetworkAttachment(name, aliases);
    }

    /** Returns the text that {@link #parse} reads. */
    @Override
    public String toString() {
        return aliases.isEmpty() ? name : "name=" + name + ",alias=" + String.join(",alias=", aliases);
    }
}

package io.dunlin.swarm.watch;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Collects the attributes of an update event: the old and the new value of everything that has changed. */
final class Differences {
    private final Map<String, String> attributes = new HashMap<>();

    /** Adds both values if they differ. An empty value is omitted. */
    Differences add(String key, String before, String after) {
        if (!before.equals(after)) {
            attributes.put(key + ".old", before);
            attributes.put(key + ".new", after);
            attributes.values().removeIf(String::isEmpty);
        }
        return this;
    }

    <E extends Enum<E>> Differences add(String key, E before, E after) {
        return add(key, text(before), text(after));
    }

    static String text(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    Map<String, String> attributes() {
        return attributes;
    }
}

package io.dunlin.node.state.identity;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Labels in the two forms that are read without allocating: as a map for callers, and as {@code key=value} strings for
 * access rules. The backends of a service share its instance, unless they have other labels too.
 */
record LabelSet(Map<String, String> map, List<String> pairs) {
    static final LabelSet EMPTY = new LabelSet(Map.of(), List.of());

    static LabelSet of(Map<String, String> labels) {
        if (labels.isEmpty()) {
            return EMPTY;
        }
        Map<String, String> copy = Map.copyOf(labels);
        return new LabelSet(
                copy,
                copy.entrySet().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .sorted()
                        .toList());
    }

    /** Returns the union of both sets. If both have the same key, the other set's value is used. */
    LabelSet overriddenBy(LabelSet other) {
        if (map.isEmpty() || other.map.isEmpty()) {
            return map.isEmpty() ? other : this;
        }
        var merged = new HashMap<>(map);
        merged.putAll(other.map);
        return of(merged);
    }
}

package io.dunlin.links.forwarding;

import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/** A map that keeps only the entries that were put most recently. */
final class RecentMap<K, V> {
    private final LinkedHashMap<K, V> entries = new LinkedHashMap<>();
    private final int capacity;

    RecentMap(int capacity) {
        this.capacity = capacity;
    }

    /** Adds or replaces an entry. Returns whether the key is new. */
    boolean put(K key, V value) {
        boolean isNew = entries.putLast(key, value) == null;
        if (entries.size() > capacity) {
            entries.pollFirstEntry();
        }
        return isNew;
    }

    @Nullable
    V get(K key) {
        return entries.get(key);
    }
}

package io.dunlin.gossip;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The tombstones for one member's removed rows. They let a briefly disconnected peer receive the removals
 * incrementally. Tombstones are limited in number and age. If a peer needs tombstones that have already been discarded,
 * it fetches all rows again, and treats any row that it does not receive as removed.
 */
final class Tombstones {
    private final int maxCount;
    private final long keptNanos;
    private final TreeMap<Long, Tombstone> byVersion = new TreeMap<>();
    private final Map<Key, Tombstone> byKey = new HashMap<>();

    Tombstones(TableLimits limits) {
        maxCount = limits.removals();
        keptNanos = limits.tombstoneRetention().toNanos();
    }

    record Tombstone(Key key, long version, long sinceNanos) {}

    record Key(String table, String key) {}

    int size() {
        return byVersion.size();
    }

    /** Returns the tombstones with a version above {@code version}, in version order. */
    Iterable<Tombstone> after(long version) {
        return byVersion.tailMap(version, false).values();
    }

    void add(String table, String key, long version, long nowNanos) {
        var tombstone = new Tombstone(new Key(table, key), version, nowNanos);
        remove(table, key);
        byKey.put(tombstone.key, tombstone);
        byVersion.put(version, tombstone);
    }

    /** Discards the tombstone of a row that has been written again. */
    void remove(String table, String key) {
        Tombstone known = byKey.remove(new Key(table, key));
        if (known != null) {
            byVersion.remove(known.version);
        }
    }

    /**
     * Discards tombstones that exceed the age or count limit.
     *
     * @return the highest version discarded, or 0 if none
     */
    long prune(long nowNanos) {
        long forgotten = 0;
        for (Tombstone oldest = oldest(); oldest != null && shouldDiscard(oldest, nowNanos); oldest = oldest()) {
            byVersion.pollFirstEntry();
            byKey.remove(oldest.key);
            forgotten = oldest.version;
        }
        return forgotten;
    }

    private boolean shouldDiscard(Tombstone oldest, long nowNanos) {
        return size() > maxCount || nowNanos - oldest.sinceNanos > keptNanos;
    }

    private @Nullable Tombstone oldest() {
        return byVersion.isEmpty() ? null : byVersion.firstEntry().getValue();
    }
}

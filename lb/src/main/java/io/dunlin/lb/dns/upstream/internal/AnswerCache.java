package io.dunlin.lb.dns.upstream.internal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches upstream DNS responses, keyed by question. Expired entries are retained for a day, so that they can be served
 * stale if no server responds (RFC 8767). When the cache is full, rarely used entries are evicted first, so a flood of
 * unique names does not displace popular ones. Thread-safe, and starts no threads.
 *
 * <p>All networks read all entries, but an entry counts against the network that asked for it. A full cache evicts from the
 * network that holds the most, if that is more than an eighth. Otherwise it evicts from all, so that the entries of networks
 * that have closed make room too.
 */
final class AnswerCache {
    /** The maximum total size of the entries in bytes, which is enough for about ten thousand names. */
    static final int MAX_BYTES = 4 << 20;

    /** How long expired entries are retained. RFC 8767 section 4 suggests one to three days. */
    static final Duration STALE = Duration.ofDays(1);

    /** The estimated object overhead per entry, in bytes. */
    private static final int OVERHEAD = 256;

    /** How many entries are evicted at once. The search for them may pass all entries of the other networks. */
    private static final int EVICTION_BATCH = 64;

    private final LongSupplier nanoClock;
    private final Map<Object, Integer> bytesByNetwork = new ConcurrentHashMap<>();

    private record Entry(CachedAnswer answer, Object network, int bytes) {}

    /** Created on first use, because Caffeine loads slowly and initializes the application's logging. */
    private volatile @Nullable Cache<CacheKey, Entry> answers;

    /** Does what {@code Expiry.writing} does, which is missing if an application's BOM pins Caffeine 3.1 or older. */
    private static final class AfterWrite implements Expiry<CacheKey, Entry> {
        @Override
        public long expireAfterCreate(CacheKey key, Entry entry, long now) {
            return STALE.plusSeconds(entry.answer().seconds()).toNanos();
        }

        @Override
        public long expireAfterUpdate(CacheKey key, Entry entry, long now, long remaining) {
            return expireAfterCreate(key, entry, now);
        }

        @Override
        public long expireAfterRead(CacheKey key, Entry entry, long now, long remaining) {
            return remaining;
        }
    }

    AnswerCache(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    private Cache<CacheKey, Entry> answers() {
        Cache<CacheKey, Entry> current = answers;
        if (current != null) {
            return current;
        }
        synchronized (this) {
            current = answers;
            if (current == null) {
                current = newCache();
                answers = current;
            }
            return current;
        }
    }

    private Cache<CacheKey, Entry> newCache() {
        return Caffeine.newBuilder()
                .maximumWeight(MAX_BYTES)
                .weigher((CacheKey _, Entry entry) -> entry.bytes())
                .removalListener((_, entry, _) -> release(Objects.requireNonNull(entry)))
                .expireAfter(new AfterWrite())
                .ticker(nanoClock::getAsLong)
                .executor(Runnable::run)
                .build();
    }

    @Nullable
    CachedAnswer get(CacheKey question) {
        Entry entry = answers().getIfPresent(question);
        return entry == null ? null : entry.answer();
    }

    synchronized void put(Object network, CacheKey question, CachedAnswer answer) {
        var entry = new Entry(answer, network, OVERHEAD + question.length() + answer.weight());
        bytesByNetwork.merge(network, entry.bytes(), Integer::sum);
        for (List<CacheKey> victims = victims(); !victims.isEmpty(); victims = victims()) {
            answers().invalidateAll(victims);
        }
        answers().put(question, entry);
    }

    /** Returns the least used entries of the largest network, or none if there is room or no network is large. */
    private List<CacheKey> victims() {
        int total = 0;
        Map.Entry<Object, Integer> largest = null;
        for (Map.Entry<Object, Integer> each : bytesByNetwork.entrySet()) {
            total += each.getValue();
            largest = largest == null || each.getValue() > largest.getValue() ? each : largest;
        }
        if (largest == null || total <= MAX_BYTES || largest.getValue() <= MAX_BYTES / 8) {
            return List.of();
        }
        Object network = largest.getKey();
        return answers()
                .policy()
                .eviction()
                .orElseThrow()
                .coldest(entries -> entries.filter(
                                each -> each.getValue().network().equals(network))
                        .limit(EVICTION_BATCH)
                        .map(Map.Entry::getKey)
                        .toList());
    }

    private void release(Entry entry) {
        bytesByNetwork.computeIfPresent(
                entry.network(), (_, held) -> held > entry.bytes() ? held - entry.bytes() : null);
    }

    void remove(CacheKey question) {
        answers().invalidate(question);
    }

    void clear() {
        if (answers != null) {
            answers().invalidateAll();
        }
    }

    /** Performs pending evictions and returns the number of entries. */
    long size() {
        answers().cleanUp();
        return answers().estimatedSize();
    }
}

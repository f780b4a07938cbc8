package io.dunlin.lb.dns.upstream.internal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches upstream DNS responses, keyed by question. Expired entries are retained for a day, so that they can be served
 * stale if no server responds (RFC 8767). When the cache is full, rarely used entries are evicted first, so a flood of
 * unique names does not displace popular ones. Thread-safe, and starts no threads.
 */
final class AnswerCache {
    /** The maximum total size of the entries in bytes, which is enough for about ten thousand names. */
    static final int MAX_BYTES = 4 << 20;

    /** How long expired entries are retained. RFC 8767 section 4 suggests one to three days. */
    static final Duration STALE = Duration.ofDays(1);

    /** The estimated object overhead per entry, in bytes. */
    private static final int OVERHEAD = 256;

    private final LongSupplier nanoClock;

    /** Created on first use, because Caffeine loads slowly and initializes the application's logging. */
    private volatile @Nullable Cache<CacheKey, CachedAnswer> answers;

    /** Does what {@code Expiry.writing} does, which is missing if an application's BOM pins Caffeine 3.1 or older. */
    private static final class AfterWrite implements Expiry<CacheKey, CachedAnswer> {
        @Override
        public long expireAfterCreate(CacheKey key, CachedAnswer answer, long now) {
            return STALE.plusSeconds(answer.seconds()).toNanos();
        }

        @Override
        public long expireAfterUpdate(CacheKey key, CachedAnswer answer, long now, long remaining) {
            return expireAfterCreate(key, answer, now);
        }

        @Override
        public long expireAfterRead(CacheKey key, CachedAnswer answer, long now, long remaining) {
            return remaining;
        }
    }

    AnswerCache(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    private Cache<CacheKey, CachedAnswer> answers() {
        Cache<CacheKey, CachedAnswer> current = answers;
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

    private Cache<CacheKey, CachedAnswer> newCache() {
        return Caffeine.newBuilder()
                .maximumWeight(MAX_BYTES)
                .weigher((CacheKey key, CachedAnswer answer) -> OVERHEAD + key.length() + answer.weight())
                .expireAfter(new AfterWrite())
                .ticker(nanoClock::getAsLong)
                .executor(Runnable::run)
                .build();
    }

    @Nullable
    CachedAnswer get(CacheKey question) {
        return answers().getIfPresent(question);
    }

    void put(CacheKey question, CachedAnswer answer) {
        answers().put(question, answer);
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

package io.dunlin.lb.dns.upstream.internal;

import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.Rcode;
import io.dunlin.vxlan.wire.Memory;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves queries from the cache, and forwards cache misses to the upstream servers:
 * <ol>
 *   <li>A fresh response is returned immediately. Popular entries are refreshed before they expire.
 *   <li>Concurrent identical queries are coalesced into one upstream query.
 *   <li>If no server responds, an expired response is served stale (RFC 8767).
 * </ol>
 *
 * <p>Each query names its overlay network. A client can choose queries that get no response, so a failure affects only the
 * queries of its own network.
 *
 * <p>The cache is cleared when the host's name servers or search domains change, which indicates that it has moved to
 * another network. Thread-safe.
 */
public final class CachingResolver {
    /**
     * How long to wait for the servers before serving a stale response. This is shorter than the timeout of most
     * clients (RFC 8767 section 5).
     */
    static final long STALE_TIMEOUT_NANOS = 1_800_000_000L;

    /**
     * The failure recheck interval (RFC 8767 section 5). After all upstream servers have failed, stale responses are
     * served immediately for this long. This is also the minimum interval between refreshes of a cache entry.
     */
    static final long RECHECK_NANOS = 30_000_000_000L;

    /** The minimum interval between checks for changes to the host's resolver configuration. */
    static final long CONFIG_CHECK_INTERVAL_NANOS = 1_000_000_000L;

    /** The minimum number of cache hits for an entry to be refreshed before it expires. */
    static final int PREFETCH_MIN_HITS = 3;

    /** An executor for background tasks that may block. It discards a task if too many are already in flight. */
    public interface Background {
        void run(Object network, Runnable task);
    }

    private record Upstream(List<InetSocketAddress> servers, List<String> domains) {}

    private record InFlightKey(Object network, CacheKey question, boolean isStream) {}

    private final Upstreams upstreams;
    private final SearchDomains search;
    private final Background background;
    private final LongSupplier nanoClock;
    private final AnswerCache cache;
    /**
     * The upstream queries in flight. Each future completes with true if a server responded, and with false otherwise.
     */
    private final Map<InFlightKey, CompletableFuture<Boolean>> inFlight = new ConcurrentHashMap<>();

    /** The networks whose last upstream query got no response, each with the end of its recheck interval. */
    private final Map<Object, Long> unresponsiveUntilNanos = new ConcurrentHashMap<>();

    private volatile Upstream last = new Upstream(List.of(), List.of());
    private volatile long checkedNanos;

    public CachingResolver(Upstreams upstreams, SearchDomains search, Background background) {
        this.upstreams = upstreams;
        this.search = search;
        this.background = background;
        this.nanoClock = upstreams.nanoClock();
        this.cache = new AnswerCache(nanoClock);
        this.checkedNanos = nanoClock.getAsLong() - CONFIG_CHECK_INTERVAL_NANOS;
    }

    /** Returns a cached response without blocking, or null if the caller must use {@link #resolve}. */
    public byte @Nullable [] cached(Object network, byte[] query, boolean isStream) {
        long now = nanoClock.getAsLong();
        CacheKey question = now - checkedNanos < CONFIG_CHECK_INTERVAL_NANOS ? CacheKey.of(query) : null;
        return question == null ? null : cached(network, question, query, isStream, now);
    }

    private byte @Nullable [] cached(Object network, CacheKey question, byte[] query, boolean isStream, long now) {
        CachedAnswer answer = cache.get(question);
        if (answer == null) {
            return null;
        }
        boolean isFresh = answer.isFresh(now);
        if (!isFresh && now - unresponsiveUntilNanos.getOrDefault(network, now) >= 0) {
            return null;
        }
        if ((!isFresh || answer.isWorthRefreshing(PREFETCH_MIN_HITS, now)) && answer.beginRefresh(RECHECK_NANOS, now)) {
            byte[] copy = query.clone(); // The caller may reuse its array.
            background.run(network, () -> refresh(network, question, copy, isStream));
        }
        return answer.answer(query, isStream, now);
    }

    /** Resolves a query, blocking if necessary. Returns null if no server responded. */
    public byte @Nullable [] resolve(Object network, byte[] query, boolean isStream) {
        clearIfConfigChanged();
        CacheKey question = CacheKey.of(query);
        if (question == null) {
            return search.resolve(query, isStream, Long.MAX_VALUE);
        }
        byte[] cached = cached(network, question, query, isStream, nanoClock.getAsLong());
        if (cached != null) {
            return cached;
        }
        var flight = new InFlightKey(network, question, isStream);
        var own = new CompletableFuture<Boolean>();
        CompletableFuture<Boolean> others = inFlight.putIfAbsent(flight, own);
        if (others != null) {
            boolean isAnswered = others.join();
            CachedAnswer answer = cache.get(question);
            if (answer != null) {
                return answer.answer(query, isStream, nanoClock.getAsLong());
            }
            // This thread waited for an identical in-flight query, but no response was cached. If that query was
            // answered, send a separate upstream query. If it failed, this query fails too.
            return isAnswered ? search.resolve(query, isStream, Long.MAX_VALUE) : null;
        }
        byte[] answer = null;
        try {
            answer = queryServers(network, question, query, isStream);
            return answer;
        } finally {
            inFlight.remove(flight);
            own.complete(answer != null);
        }
    }

    private byte @Nullable [] queryServers(Object network, CacheKey question, byte[] query, boolean isStream) {
        CachedAnswer old = cache.get(question);
        byte[] answer = search.resolve(query, isStream, old == null ? Long.MAX_VALUE : STALE_TIMEOUT_NANOS);
        updateCache(network, question, answer);
        if (old == null || answer != null && !isFailure(answer)) {
            return answer;
        }
        long now = nanoClock.getAsLong();
        // The servers may just be slow, so retry the query in the background.
        if (answer == null && old.beginRefresh(RECHECK_NANOS, now)) {
            background.run(network, () -> refresh(network, question, query, isStream));
        }
        return old.answer(query, isStream, now);
    }

    private void refresh(Object network, CacheKey question, byte[] query, boolean isStream) {
        updateCache(network, question, search.resolve(query, isStream, Long.MAX_VALUE));
    }

    private void updateCache(Object network, CacheKey question, byte @Nullable [] answer) {
        long now = nanoClock.getAsLong();
        if (answer == null) {
            unresponsiveUntilNanos.values().removeIf(until -> now - until >= 0);
            unresponsiveUntilNanos.put(network, now + RECHECK_NANOS);
        } else {
            unresponsiveUntilNanos.remove(network);
        }
        if (answer == null || isFailure(answer)) {
            return;
        }
        CachedAnswer entry = CachedAnswer.of(answer, now);
        if (entry != null) {
            cache.put(network, question, entry);
        } else if ((DnsHeader.flags(Memory.of(answer), 0) & DnsHeader.TRUNCATED) == 0) {
            cache.remove(question); // Evict the cached response, which has been superseded by an uncacheable one.
        }
    }

    /** Returns whether the response is an error other than NXDOMAIN. */
    private static boolean isFailure(byte[] answer) {
        int rcode = DnsHeader.rcode(Memory.of(answer), 0);
        return rcode != Rcode.NOERROR && rcode != Rcode.NXDOMAIN;
    }

    private void clearIfConfigChanged() {
        var now = new Upstream(upstreams.servers(), search.domains());
        if (!now.equals(last)) {
            last = now;
            cache.clear();
        }
        checkedNanos = nanoClock.getAsLong();
    }
}

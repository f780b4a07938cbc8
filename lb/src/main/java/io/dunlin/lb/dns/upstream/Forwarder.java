package io.dunlin.lb.dns.upstream;

import io.dunlin.common.pacing.FairPool;
import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.upstream.internal.CachingResolver;
import io.dunlin.lb.dns.upstream.internal.SearchDomains;
import io.dunlin.lb.dns.upstream.internal.Upstreams;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards queries to {@code Upstreams} asynchronously, for callers that must not block. Each query runs on its own
 * thread, and the number in flight is bounded. Responses are cached according to their TTL. Thread-safe.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class Forwarder implements AutoCloseable {
    /** The client key for a network's background cache refreshes, which count as one of its clients. */
    private record Refreshes(Object network) {}

    /** Stands for the network of a query that has none, and is therefore not limited to a share. */
    private static final Object NO_NETWORK = new Object();

    /** By how much the running callbacks may exceed the limit on queries, so that only blocked ones cause refusals. */
    private static final int SPARE_CALLBACKS = 64;

    private final CachingResolver resolver;
    private final int maxInFlight;
    private final int maxPerClient;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Map<Object, Integer> inFlightByClient = new ConcurrentHashMap<>();
    private final Map<Object, Integer> inFlightByNetwork = new ConcurrentHashMap<>();
    private final Set<Thread> inCallback = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads;

    /**
     * Creates a forwarder with the concurrency limits of {@code config} and no search domains.
     *
     * @hidden
     */
    @SuppressWarnings("exports")
    public Forwarder(UpstreamConfig config, Upstreams upstreams) {
        this(config, upstreams, List::of);
    }

    /**
     * Creates a forwarder with search domains. If a single-label name does not resolve, it is retried with each search
     * domain appended.
     *
     * @param search supplies the current search domains, in order
     * @hidden
     */
    @SuppressWarnings("exports")
    public Forwarder(UpstreamConfig config, Upstreams upstreams, Supplier<List<String>> search) {
        Objects.requireNonNull(search, "search");
        this.maxInFlight = config.maxInFlight();
        this.maxPerClient = config.maxPerAsker();
        // The caller may be a data-path thread, so idle threads are reused: starting one takes many packets' time.
        this.threads = Executors.newCachedThreadPool(
                BlockingThreads.builder().name("dunlin-dns-", 0).factory());
        this.resolver = new CachingResolver(upstreams, new SearchDomains(upstreams, search), this::runInBackground);
    }

    private void runInBackground(Object network, Runnable task) {
        var client = new Refreshes(network);
        var _ = tryStart(network, client, () -> {
            try {
                task.run();
            } finally {
                release(network, client);
            }
        });
    }

    /**
     * Returns the cached response to a query, without blocking.
     *
     * @param isStream whether the query came over TCP
     * @return the response, or null if the query must be {@linkplain #forward forwarded}
     */
    public byte @Nullable [] known(byte[] query, boolean isStream) {
        return known(NO_NETWORK, query, isStream);
    }

    /**
     * Like {@link #known(byte[], boolean)}, for clients in several networks. An expired response is returned only to a
     * network whose own queries get no response.
     *
     * @param network identifies the client's network
     * @since 0.8.0
     */
    public byte @Nullable [] known(Object network, byte[] query, boolean isStream) {
        return resolver.cached(Objects.requireNonNull(network, "network"), query, isStream);
    }

    /**
     * Resolves a query asynchronously. If the query is accepted, the callback is guaranteed to be invoked, on another
     * thread. It receives the response, or null if no server responded. An exception from the callback goes to that
     * thread's uncaught exception handler. While too many callbacks block, queries are refused.
     *
     * @param asker identifies the client, such as an endpoint or an address, for the per-client limit
     * @param query the DNS message, which is copied
     * @param isStream whether the query arrived over TCP
     * @return false if a concurrency limit is reached or the forwarder is closed, in which case the callback is not
     *     invoked
     * @throws IllegalArgumentException if the query is shorter than a DNS header
     */
    public boolean forward(Object asker, byte[] query, boolean isStream, Consumer<byte @Nullable []> answered) {
        return forward(NO_NETWORK, asker, query, isStream, answered);
    }

    /**
     * Like {@link #forward(Object, byte[], boolean, Consumer)}, for clients in several networks. One network gets at most
     * seven eighths of the queries in flight, and each further one at least half of what is left.
     *
     * @param network identifies the client's network
     * @since 0.8.0
     */
    public boolean forward(
            Object network, Object asker, byte[] query, boolean isStream, Consumer<byte @Nullable []> answered) {
        Objects.requireNonNull(network, "network");
        Objects.requireNonNull(asker, "asker");
        Objects.requireNonNull(answered, "answered");
        if (!DnsHeader.checkLength(query.length)) {
            throw new IllegalArgumentException(
                    "DNS query of " + query.length + " bytes is too short: expected at least " + DnsHeader.LENGTH);
        }
        byte[] copy = query.clone();
        if (inCallback.size() >= maxInFlight + SPARE_CALLBACKS) {
            return false;
        }
        return tryStart(network, asker, () -> {
            byte[] answer = null;
            try {
                answer = resolver.resolve(network, copy, isStream);
            } finally {
                release(network, asker);
                deliver(answer, answered);
            }
        });
    }

    /** Takes one of the client's places, and starts a task that must release it. Returns false if either is impossible. */
    private boolean tryStart(Object network, Object asker, Runnable task) {
        if (!tryAcquire(network, asker)) {
            return false;
        }
        try {
            threads.execute(task);
            return true;
        } catch (RejectedExecutionException | Error e) {
            release(network, asker); // The task will never run, so it cannot release its place.
            if (e instanceof Error && !Supervisor.isOutOfMemory(e)) {
                throw e;
            }
            return false;
        }
    }

    private void deliver(byte @Nullable [] answer, Consumer<byte @Nullable []> answered) {
        inCallback.add(Thread.currentThread());
        try {
            answered.accept(answer);
        } finally {
            inCallback.remove(Thread.currentThread());
        }
    }

    private boolean tryAcquire(Object network, Object asker) {
        int ofClient = inFlightByClient.merge(asker, 1, Integer::sum); // The maps come first, because they need memory.
        int ofNetwork;
        try {
            ofNetwork = inFlightByNetwork.merge(network, 1, Integer::sum);
        } catch (Error e) {
            decrement(inFlightByClient, asker);
            throw e;
        }
        int total = inFlight.incrementAndGet();
        boolean exceedsShare =
                !network.equals(NO_NETWORK) && ofNetwork > FairPool.limit(maxInFlight, total - ofNetwork);
        if (total > maxInFlight || ofClient > maxPerClient || exceedsShare) {
            release(network, asker);
            return false;
        }
        return true;
    }

    private void release(Object network, Object asker) {
        inFlight.decrementAndGet();
        decrement(inFlightByNetwork, network);
        decrement(inFlightByClient, asker);
    }

    private static void decrement(Map<Object, Integer> counts, Object key) {
        counts.computeIfPresent(key, (_, count) -> count > 1 ? count - 1 : null);
    }

    /** Returns the number of queries in flight. */
    public int inFlight() {
        return inFlight.get();
    }

    /**
     * Closes the forwarder. Queries in flight are aborted, and their callbacks are invoked as if the queries had
     * failed. Interrupts all callbacks, and waits for them unless it is called by one. Idempotent.
     */
    @Override
    public void close() {
        threads.shutdownNow();
        if (!inCallback.contains(Thread.currentThread())) {
            threads.close();
        }
    }
}

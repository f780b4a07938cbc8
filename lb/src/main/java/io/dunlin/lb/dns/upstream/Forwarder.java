package io.dunlin.lb.dns.upstream;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards queries to {@link Upstreams} asynchronously, for callers that must not block. Each query runs on its own
 * virtual thread, and the number in flight is bounded. Responses are cached according to their TTL. Thread-safe.
 */
public final class Forwarder implements AutoCloseable {
    /**
     * The client key used for background cache refreshes, so that they are subject to the per-client concurrency limit.
     */
    private static final Object BACKGROUND_CLIENT = new Object();

    private final CachingResolver resolver;
    private final int maxInFlight;
    private final int maxPerClient;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Map<Object, Integer> inFlightByClient = new ConcurrentHashMap<>();
    private final ExecutorService threads;

    /** Creates a forwarder with the concurrency limits of {@code config} and no search domains. */
    public Forwarder(UpstreamConfig config, Upstreams upstreams) {
        this(config, upstreams, List::of);
    }

    /**
     * Creates a forwarder that retries unresolved single-label names in the given search domains.
     *
     * @param search supplies the current search domains, in order
     */
    public Forwarder(UpstreamConfig config, Upstreams upstreams, Supplier<List<String>> search) {
        this.maxInFlight = config.maxInFlight();
        this.maxPerClient = config.maxPerAsker();
        this.threads = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("dunlin-dns-", 0).factory());
        this.resolver = new CachingResolver(upstreams, new SearchDomains(upstreams, search), this::runInBackground);
    }

    private void runInBackground(Runnable task) {
        if (tryAcquire(BACKGROUND_CLIENT)) {
            try {
                threads.execute(() -> {
                    try {
                        task.run();
                    } finally {
                        release(BACKGROUND_CLIENT);
                    }
                });
            } catch (RejectedExecutionException e) {
                release(BACKGROUND_CLIENT);
            }
        }
    }

    /**
     * Returns the cached response to a query, without blocking.
     *
     * @param isStream whether the query came over TCP
     * @return the response, or null if the query must be {@linkplain #forward forwarded}
     */
    public byte @Nullable [] known(byte[] query, boolean isStream) {
        return resolver.cached(query, isStream);
    }

    /**
     * Resolves a query asynchronously. If the query is accepted, the callback is always invoked on another thread, with
     * null if no server responded.
     *
     * @param asker identifies the client, such as an endpoint or an address, for the per-client limit
     * @param isStream whether the query came over TCP
     * @return false if a limit is reached or the forwarder is closed; the callback is then not invoked
     */
    public boolean forward(Object asker, byte[] query, boolean isStream, Consumer<byte @Nullable []> answered) {
        if (!tryAcquire(asker)) {
            return false;
        }
        try {
            threads.execute(() -> {
                byte[] answer = null;
                try {
                    answer = resolver.resolve(query, isStream);
                } finally {
                    release(asker);
                    answered.accept(answer);
                }
            });
            return true;
        } catch (RejectedExecutionException e) {
            release(asker);
            return false;
        }
    }

    private boolean tryAcquire(Object asker) {
        if (inFlight.incrementAndGet() > maxInFlight) {
            inFlight.decrementAndGet();
            return false;
        }
        if (inFlightByClient.merge(asker, 1, Integer::sum) > maxPerClient) {
            release(asker);
            return false;
        }
        return true;
    }

    private void release(Object asker) {
        inFlight.decrementAndGet();
        inFlightByClient.computeIfPresent(asker, (_, count) -> count > 1 ? count - 1 : null);
    }

    /** Returns the number of queries in flight. */
    public int inFlight() {
        return inFlight.get();
    }

    /** Closes the forwarder. Queries in flight are aborted, and their callbacks are invoked as for a failure. */
    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}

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
    /** The pseudo-client that background cache refreshes count against. */
    private static final Object NOBODY = new Object();

    private final CachingResolver resolver;
    private final int most;
    private final int mostPerAsker;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Map<Object, Integer> perAsker = new ConcurrentHashMap<>();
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
        this.most = config.maxInFlight();
        this.mostPerAsker = config.maxPerAsker();
        this.threads = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("dunlin-dns-", 0).factory());
        this.resolver = new CachingResolver(upstreams, new SearchDomains(upstreams, search), this::runForNobody);
    }

    private void runForNobody(Runnable task) {
        if (begin(NOBODY)) {
            try {
                threads.execute(() -> {
                    try {
                        task.run();
                    } finally {
                        end(NOBODY);
                    }
                });
            } catch (RejectedExecutionException e) {
                end(NOBODY);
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
        return resolver.known(query, isStream);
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
        if (!begin(asker)) {
            return false;
        }
        try {
            threads.execute(() -> {
                byte[] answer = null;
                try {
                    answer = resolver.ask(query, isStream);
                } finally {
                    end(asker);
                    answered.accept(answer);
                }
            });
            return true;
        } catch (RejectedExecutionException e) {
            end(asker);
            return false;
        }
    }

    private boolean begin(Object asker) {
        if (inFlight.incrementAndGet() > most) {
            inFlight.decrementAndGet();
            return false;
        }
        if (perAsker.merge(asker, 1, Integer::sum) > mostPerAsker) {
            end(asker);
            return false;
        }
        return true;
    }

    private void end(Object asker) {
        inFlight.decrementAndGet();
        perAsker.computeIfPresent(asker, (_, count) -> count > 1 ? count - 1 : null);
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

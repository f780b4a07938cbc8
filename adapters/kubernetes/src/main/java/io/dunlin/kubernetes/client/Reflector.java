package io.dunlin.kubernetes.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.pacing.Backoff;
import io.dunlin.kubernetes.client.ApiFailure.Reason;
import io.dunlin.kubernetes.objects.LimitException;
import io.dunlin.kubernetes.objects.ListPage;
import io.dunlin.kubernetes.objects.Resource;
import io.dunlin.kubernetes.objects.WatchEvents;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Keeps a {@link Store} equal to a resource on the API server. Not thread-safe.
 *
 * <ol>
 *   <li>It lists the resource, page by page. The first list may come from the server's cache. Later ones must be
 *       current, so that the store never goes back in time.
 *   <li>It watches from the list's resource version, which each event and bookmark advances.
 *   <li>When the watch ends, breaks or falls silent, it watches again from the latest version, after a backoff.
 *   <li>When the server has forgotten that version, or an event was unusable, it returns to step 1.
 * </ol>
 */
public final class Reflector {
    static final int PAGE_SIZE = 500;

    /** The server ends each watch after a random time between this and twice this. */
    static final int MIN_WATCH_SECONDS = 300;

    static final Duration FIRST_BACKOFF = Duration.ofMillis(500);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

    /** A watch that lasts this long resets the backoff. */
    static final Duration HEALTHY_WATCH = Duration.ofSeconds(10);

    /** The pause after a list that was too large, which is expensive and will probably fail again. */
    static final Duration TOO_LARGE_PAUSE = Duration.ofMinutes(1);

    private final ApiClient client;
    private final Resource resource;
    private final Store store;
    private final LongSupplier nanoTime;
    private final Backoff backoff = new Backoff(FIRST_BACKOFF, MAX_BACKOFF);
    private final RandomGenerator random;

    /** Where the next watch starts, or empty if a list must come first. */
    private String version = "";

    private boolean hasListed;
    private boolean hasJustListed;
    private boolean wasRefused;
    private Duration extraPause = Duration.ZERO;

    public Reflector(ApiClient client, Resource resource, Store store, LongSupplier nanoTime, RandomGenerator random) {
        this.client = client;
        this.resource = resource;
        this.store = store;
        this.nanoTime = nanoTime;
        this.random = random;
    }

    /** Runs one list or one watch to its end, and returns how long to pause before the next call. */
    public Duration step() {
        boolean isList = version.isEmpty();
        boolean followsList = hasJustListed;
        hasJustListed = false;
        extraPause = Duration.ZERO;
        try {
            if (isList) {
                list();
                return Duration.ZERO;
            }
            watch();
        } catch (ExpiredException e) {
            version = "";
            if (isList || followsList) {
                store.failed(unexpected("keeps answering 410 for " + resource));
            } else {
                backoff.reset(); // This is normal after an outage, and the view should recover soon.
            }
        } catch (IOException e) {
            fail(e);
        } catch (RuntimeException | Error e) {
            // An event may be half applied, so a list must follow. If the heap is too full for the report, the loop
            // restarts.
            version = "";
            store.failed(ApiFailure.unavailable("cannot follow " + resource, e, "if this lasts, restart the pod"));
        } finally {
            client.disconnect();
        }
        return backoff.nextWithJitter(random).plus(extraPause);
    }

    private void list() throws IOException {
        store.beginList();
        ListPage page = page(hasListed ? "" : "&resourceVersion=0");
        while (!page.next().isEmpty()) {
            page = page("&continue=" + URLEncoder.encode(page.next(), UTF_8));
        }
        store.finishList();
        version = page.version();
        hasListed = true;
        hasJustListed = true;
        wasRefused = false;
    }

    private ListPage page(String query) throws IOException {
        try (ApiResponse response = client.get(resource.path() + "?limit=" + PAGE_SIZE + query, false)) {
            check(response);
            return ListPage.read(response.body(), resource.kind(), store::addToList);
        }
    }

    private void watch() throws IOException {
        String query = "?watch=true&allowWatchBookmarks=true&resourceVersion=" + URLEncoder.encode(version, UTF_8)
                + "&timeoutSeconds=" + random.nextLong(MIN_WATCH_SECONDS, 2 * MIN_WATCH_SECONDS);
        try (ApiResponse response = client.get(resource.path() + query, true);
                var events = new WatchEvents(response.body(), resource.kind())) {
            check(response);
            if (wasRefused) { // The objects may have been withdrawn as outdated, and only a list brings them back.
                version = "";
                backoff.reset();
                return;
            }
            store.watching();
            follow(events);
        }
    }

    private void follow(WatchEvents events) throws IOException {
        long start = nanoTime.getAsLong();
        try {
            for (var event = next(events); event.isPresent(); event = next(events)) {
                apply(event.get());
            }
        } finally {
            if (nanoTime.getAsLong() - start >= HEALTHY_WATCH.toNanos()) {
                backoff.reset();
            }
        }
    }

    private static Optional<WatchEvents.Event> next(WatchEvents events) throws IOException {
        try {
            return events.next();
        } catch (ProtocolException | LimitException e) {
            throw e;
        } catch (IOException e) {
            return Optional.empty(); // Load balancers cut long connections. The next request shows if more is wrong.
        }
    }

    private void apply(WatchEvents.Event event) throws IOException {
        switch (event) {
            case WatchEvents.Changed changed -> {
                store.put(changed.object());
                version = changed.version();
            }
            case WatchEvents.Deleted deleted -> {
                store.remove(deleted.name());
                version = deleted.version();
            }
            case WatchEvents.Bookmark bookmark -> {
                store.watching();
                version = bookmark.version();
            }
            case WatchEvents.Failed failed -> {
                if (failed.status() != 429) {
                    version = "";
                }
                throw failure(failed.status());
            }
        }
    }

    private void check(ApiResponse response) throws IOException {
        if (response.status() != 200) {
            extraPause = response.retryAfter();
            if (response.status() == 504) { // The server has not reached the version, as after a restore of etcd.
                version = "";
            }
            throw failure(response.status());
        }
    }

    private IOException failure(int status) {
        return switch (status) {
            case 401 -> client.tokenRefused();
            case 403 ->
                new ApiFailure(
                        Reason.REFUSED,
                        "this pod may not list and watch " + resource
                                + " (403): bind its service account to a Role there that allows both");
            case 410 -> new ExpiredException();
            case 429 ->
                new ApiFailure(
                        Reason.UNAVAILABLE,
                        "the API server throttles this pod (429): if this lasts, check its API Priority and Fairness");
            default -> unexpected("answered " + status + " for " + resource);
        };
    }

    private void fail(IOException cause) {
        ApiFailure failure = switch (cause) {
            case ApiFailure known -> known;
            case LimitException _ -> {
                version = "";
                extraPause = TOO_LARGE_PAUSE;
                yield new ApiFailure(
                        Reason.TOO_LARGE,
                        "the " + resource + " exceed a limit (" + cause.getMessage()
                                + "): watch fewer namespaces, or split this one");
            }
            case ProtocolException _ -> {
                version = "";
                yield unexpected("sent malformed " + resource + " (" + cause.getMessage() + ")");
            }
            default -> client.unreachable(cause);
        };
        wasRefused |= failure.reason() == Reason.REFUSED;
        store.failed(failure);
    }

    private static ApiFailure unexpected(String behavior) {
        return new ApiFailure(
                Reason.UNAVAILABLE,
                "the API server " + behavior + ": if this lasts, check its log, and any proxy in front of it");
    }

    /** Reports that the server has forgotten a resource version or a continue token (410 Gone). */
    private static final class ExpiredException extends IOException {
        private static final long serialVersionUID = 1;
    }
}

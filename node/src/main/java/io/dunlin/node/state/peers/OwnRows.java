package io.dunlin.node.state.peers;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.PutResult;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.wire.Bytes;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Writes a node's own rows, and repeats the writes that its full tables or a full heap have refused. The limit therefore stays a problem until
 * nothing is missing. Thread-safe.
 */
final class OwnRows {
    private static final PrintableLog LOG = PrintableLog.of(OwnRows.class);

    static final Duration RETRY = Duration.ofSeconds(10);

    private final String node;
    private final ScheduledExecutorService timer;
    private final AtomicBoolean isRetryScheduled = new AtomicBoolean();

    /** The latest values that have not been accepted yet. The monitor keeps a retry from overtaking a later write. */
    private final Map<Place, Write> unaccepted = new ConcurrentHashMap<>();

    private record Place(String table, String key) {}

    /** A write, whose value is null for a removal. */
    private record Write(Table table, @Nullable Bytes value) {}

    /** Creates the rows of a node. The timer gets no task unless a row is refused. */
    OwnRows(String node, ScheduledExecutorService timer) {
        this.node = node;
        this.timer = timer;
    }

    void put(Table table, String key, Bytes value) {
        write(key, new Write(table, value));
    }

    void remove(Table table, String key) {
        write(key, new Write(table, null));
    }

    private synchronized void write(String key, Write write) {
        var place = new Place(write.table().name(), key);
        unaccepted.put(place, write);
        send(place, write, true);
    }

    private void send(Place place, Write write, boolean isFirst) {
        Bytes value = write.value();
        CompletableFuture<?> sent = value == null
                ? write.table().remove(place.key())
                : write.table().put(place.key(), value);
        var _ = sent.whenComplete((result, failure) -> {
            if (result instanceof PutResult.Refused(var reason)) {
                if (isFirst) {
                    LOG.warn("node {}: cannot announce {} {} yet: {}", node, place.table(), place.key(), reason);
                }
                scheduleRetry();
            } else if (failure != null && Supervisor.isOutOfMemory(failure)) {
                scheduleRetry();
            } else {
                // An equal value may have been written again, after a removal.
                unaccepted.computeIfPresent(place, (_, latest) -> isSame(latest, write) ? null : latest);
            }
        });
    }

    private void scheduleRetry() {
        if (!isRetryScheduled.getAndSet(true)) {
            var _ = timer.schedule(this::retry, RETRY.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isSame(Write first, Write second) {
        return first == second;
    }

    synchronized void retry() {
        isRetryScheduled.set(false);
        unaccepted.forEach((place, write) -> send(place, write, false));
    }

    void close() {
        timer.shutdownNow();
    }
}

package io.dunlin.links;

import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.internal.Clock.Timer;
import io.dunlin.links.streams.SocketStream;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number and the lifetime of accepted connections that have not completed their handshake.
 *
 * <p>When the limit is reached, a new connection evicts the oldest one of the {@link Client} that has the most, provided that
 * this client has at least two more than the newcomer, or that the connection is overdue. Silent clients therefore
 * cannot lock out others, and a burst of members does not evict handshakes that are about to complete. Thread-safe.
 */
final class UnprovenConnections {
    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final EventLoop loop;
    private final LinkLimits limits;
    private final LinkCounters counters;
    private final Map<SocketChannel, Entry> entries = new LinkedHashMap<>(); // oldest first
    private boolean isClosed;

    private record Entry(SocketChannel channel, Client source, long acceptedNanos, Timer deadline) {}

    UnprovenConnections(EventLoop loop, LinkLimits limits, LinkCounters counters) {
        this.loop = loop;
        this.limits = limits;
        this.counters = counters;
    }

    /** Admits a connection, which is closed unless it is removed in time. Returns false if it must be rejected. */
    synchronized boolean add(SocketChannel channel, Client source) {
        if (isClosed) {
            return false;
        }
        long now = loop.nanoTime();
        if (entries.size() >= limits.unproven()) {
            Entry victim = findVictim(source, now);
            if (victim == null) {
                counters.increment(LinkCounter.REFUSED_TOO_MANY);
                return false;
            }
            refuse(victim.channel(), LinkCounter.REFUSED_TOO_MANY);
        }
        Timer deadline =
                loop.schedule(limits.handshakeTimeout().toNanos(), () -> refuse(channel, LinkCounter.REFUSED_LATE));
        entries.put(channel, new Entry(channel, source, now, deadline));
        return true;
    }

    private @Nullable Entry findVictim(Client newcomer, long now) {
        Map<Client, Integer> totals = new HashMap<>();
        entries.values().forEach(entry -> totals.merge(entry.source(), 1, Integer::sum));
        int own = totals.getOrDefault(newcomer, 0);
        Entry victim = null;
        int highest = 0;
        for (Entry entry : entries.values()) {
            int total = totals.getOrDefault(entry.source(), 0);
            boolean isOverdue = now - entry.acceptedNanos() >= OVERDUE_NANOS;
            if (total > highest && (total >= own + 2 || (total >= own && isOverdue))) {
                victim = entry;
                highest = total;
            }
        }
        return victim;
    }

    /** Stops tracking a connection. Returns false if it has already been refused or removed. */
    synchronized boolean remove(SocketChannel channel) {
        Entry entry = entries.remove(channel);
        if (entry != null) {
            entry.deadline().cancel();
        }
        return entry != null;
    }

    /** Closes a connection, and counts it unless it has already been refused. */
    void refuse(SocketChannel channel, LinkCounter reason) {
        if (remove(channel)) {
            counters.increment(reason);
        }
        SocketStream.close(channel);
    }

    synchronized void closeAll() {
        isClosed = true;
        for (SocketChannel channel : List.copyOf(entries.keySet())) {
            remove(channel);
            SocketStream.close(channel);
        }
    }
}

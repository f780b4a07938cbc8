package io.dunlin.links;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** The values of a member's {@link LinkCounter}s. Thread-safe. */
final class LinkCounters {
    private final Map<LinkCounter, AtomicLong> counts = new EnumMap<>(LinkCounter.class);

    LinkCounters() {
        for (LinkCounter counter : LinkCounter.values()) {
            counts.put(counter, new AtomicLong());
        }
    }

    void increment(LinkCounter counter) {
        Objects.requireNonNull(counts.get(counter)).incrementAndGet();
    }

    Map<LinkCounter, Long> snapshot() {
        var snapshot = new EnumMap<LinkCounter, Long>(LinkCounter.class);
        counts.forEach((counter, count) -> snapshot.put(counter, count.get()));
        return snapshot;
    }
}

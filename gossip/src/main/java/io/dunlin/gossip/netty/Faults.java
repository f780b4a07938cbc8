package io.dunlin.gossip.netty;

import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.gossip.transport.TransportCounter;
import io.netty.util.concurrent.Ticker;
import java.util.concurrent.TimeUnit;

/**
 * Reports unexpected exceptions thrown while handling received data. Every exception is counted, but at most one per
 * minute is logged with its stack trace, because an attacker might be able to flood the log. Confined to the event
 * loop.
 */
final class Faults {
    private static final PrintableLog LOG = PrintableLog.of(NettyTransport.class.getName());
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final TransportCounters counters;
    private final Ticker ticker;
    private long nextLogNanos;

    Faults(TransportCounters counters, Ticker ticker) {
        this.counters = counters;
        this.ticker = ticker;
        this.nextLogNanos = ticker.nanoTime();
    }

    void report(String what, Throwable failure) {
        counters.increment(TransportCounter.FAULTS);
        long now = ticker.nanoTime();
        if (now - nextLogNanos >= 0) {
            nextLogNanos = now + LOG_INTERVAL_NANOS;
            LOG.error("gossip failed while handling {} from a peer: please report this bug", what, failure);
        }
    }
}

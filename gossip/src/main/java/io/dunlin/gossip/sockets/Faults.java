package io.dunlin.gossip.sockets;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.TransportCounter;
import java.io.IOException;
import java.nio.channels.Channel;
import java.util.concurrent.TimeUnit;

/**
 * Reports unexpected exceptions thrown while handling received data. Every exception is counted, but at most one per
 * minute is logged with its stack trace, because an attacker might be able to flood the log. Confined to the event
 * loop.
 */
final class Faults {
    private static final PrintableLog LOG = PrintableLog.of(Faults.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final TransportCounters counters;
    private final EventLoop loop;
    private long nextLogNanos;

    Faults(TransportCounters counters, EventLoop loop) {
        this.counters = counters;
        this.loop = loop;
        this.nextLogNanos = loop.nanoTime();
    }

    /** Closes a socket. A failure leaves nothing to undo, so it is only logged. */
    void close(Channel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("gossip could not close a socket", e);
        }
    }

    void report(String what, Throwable failure) {
        counters.increment(TransportCounter.FAULTS);
        loop.report(failure);
        long now = loop.nanoTime();
        if (now - nextLogNanos >= 0) {
            nextLogNanos = now + LOG_INTERVAL_NANOS;
            String remedy = Supervisor.isOutOfMemory(failure) ? "the heap is full" : "please report this bug";
            LOG.error("gossip failed while handling {} from a peer: {}", what, remedy, failure);
        }
    }
}

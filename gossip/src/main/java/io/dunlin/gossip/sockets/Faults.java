package io.dunlin.gossip.sockets;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.TransportCounter;
import java.io.IOException;
import java.nio.channels.Channel;

/**
 * Counts the unexpected exceptions thrown while handling received data, and passes them to the supervisor, which logs each
 * distinct one once. Confined to the event loop.
 */
final class Faults {
    private static final PrintableLog LOG = PrintableLog.of(Faults.class);

    private final TransportCounters counters;
    private final EventLoop loop;

    Faults(TransportCounters counters, EventLoop loop) {
        this.counters = counters;
        this.loop = loop;
    }

    /** Closes a socket. A failure leaves nothing to undo, so it is only logged. */
    void close(Channel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("gossip could not close a socket", e);
        }
    }

    void report(Throwable failure) {
        counters.increment(TransportCounter.FAULTS);
        loop.report(failure);
    }
}

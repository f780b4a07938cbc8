package io.dunlin.node.edge.host;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.tcp.sockets.internal.PendingStreams;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the complete streams that a node's relays have acknowledged (docs/adr/0134). Thread-safe.
 *
 * <ol>
 *   <li>A stream on its way into the overlay needs the routes and the socket stacks. A port or a node that closes therefore
 *       first {@linkplain #awaitInbound waits} for it.
 *   <li>A stream on its way out needs only its event loop. Its relay {@linkplain EventLoop.Handler#finish finishes} in the
 *       background when the endpoint, the port or the network closes.
 *   <li>A node that closes {@linkplain #awaitOutbound waits} for those relays last.
 *   <li>A JVM that exits without closing the node {@linkplain #awaitBeforeExit waits} for the streams on their way out.
 * </ol>
 *
 * The waits are uninterruptible, and preserve the interrupt status.
 */
public final class RelayDrain {
    private static final PrintableLog LOG = PrintableLog.of(RelayDrain.class);

    private final String node;
    private final @Nullable Duration timeout;
    private final LongSupplier nanoClock;
    private final ErrorLog errors;

    /** The relays of one loop that are still delivering. */
    private record Pending(EventLoop loop, List<EventLoop.Handler> relays, Predicate<EventLoop.Handler> isDelivering)
            implements PendingStreams {
        @Override
        public int remaining() throws IOException {
            return relays.isEmpty()
                    ? 0
                    : loop.call(() -> {
                        relays.removeIf(isDelivering.negate());
                        return relays.size();
                    });
        }
    }

    /**
     * Creates the waits of one node.
     *
     * @param timeout the node's explicit drain timeout, or null if it has none
     */
    public RelayDrain(String node, @Nullable Duration timeout, LongSupplier nanoClock, ErrorLog errors) {
        this.node = node;
        this.timeout = timeout;
        this.nanoClock = nanoClock;
        this.errors = errors;
    }

    /**
     * Waits for streams into the overlay, and then finishes the relays that still have one.
     *
     * @param select returns the handlers to consider, on their loop's thread
     * @param others the streams of workloads, and of relays that have no event loop
     */
    public void awaitInbound(
            List<EventLoop> loops, Function<EventLoop, List<EventLoop.Handler>> select, List<PendingStreams> others) {
        await(
                loops,
                select,
                EventLoop.Handler::hasInboundStream,
                others,
                nanos(timeout == null ? PendingStreams.TIMEOUT : timeout));
    }

    /**
     * Finishes all handlers, and waits for their streams. Without a drain timeout, it waits while they make progress.
     *
     * @param spentNanos the part of the drain timeout that has been used up
     */
    public void awaitOutbound(List<EventLoop> loops, long spentNanos) {
        await(
                loops,
                RelayDrain::finishAll,
                EventLoop.Handler::isFinishing,
                List.of(),
                timeout == null ? Long.MAX_VALUE : nanos(timeout) - spentNanos);
    }

    /**
     * Waits for the complete streams that would be lost with the process, because the JVM is exiting. It ends no relay, because
     * shutdown hooks may be using the other direction. Without a drain timeout, it waits while the streams make progress.
     *
     * @param spentNanos the part of the drain timeout that has been used up
     */
    public void awaitBeforeExit(List<EventLoop> loops, long spentNanos) {
        try {
            var relays = new ArrayList<Pending>();
            for (EventLoop loop : loops) {
                relays.add(new Pending(
                        loop, new ArrayList<>(loop.call(loop::handlers)), relay -> relay.outboundBytes() > 0));
            }
            long timeoutNanos = timeout == null ? nanos(StallWatch.MAX_STALL) : nanos(timeout) - spentNanos;
            long before;
            int remaining;
            do {
                before = outboundBytes(relays);
                remaining = PendingStreams.await(relays, timeoutNanos, nanoClock);
            } while (remaining > 0 && timeout == null && outboundBytes(relays) < before);
            warnOf(remaining);
        } catch (IOException e) {
            errors.record("host sockets", e);
        }
    }

    private static long outboundBytes(List<Pending> relays) throws IOException {
        long sum = 0;
        for (Pending each : relays) {
            sum += each.loop()
                    .call(() -> each.relays().stream()
                            .mapToLong(EventLoop.Handler::outboundBytes)
                            .sum());
        }
        return sum;
    }

    private void warnOf(int lost) {
        if (lost > 0) {
            LOG.warn("node {}: gave up {} relayed stream(s) that their readers had not taken in time", node, lost);
        }
    }

    private static long nanos(Duration time) {
        return TimeUnit.NANOSECONDS.convert(time);
    }

    private static List<EventLoop.Handler> finishAll(EventLoop loop) {
        List<EventLoop.Handler> all = loop.handlers();
        all.forEach(handler -> loop.runSafely(handler::finish));
        return all;
    }

    private void await(
            List<EventLoop> loops,
            Function<EventLoop, List<EventLoop.Handler>> select,
            Predicate<EventLoop.Handler> isDelivering,
            List<PendingStreams> others,
            long timeoutNanos) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            var relays = new ArrayList<Pending>();
            for (EventLoop loop : loops) {
                relays.add(new Pending(loop, new ArrayList<>(loop.call(() -> select.apply(loop))), isDelivering));
            }
            var all = new ArrayList<>(others);
            all.addAll(relays);
            int remaining = PendingStreams.await(all, timeoutNanos, nanoClock);
            warnOf(remaining);
            if (remaining > 0) {
                wasInterrupted |= Thread.interrupted();
                for (Pending each : relays) {
                    var _ = each.loop().call(() -> {
                        each.relays().forEach(EventLoop.Handler::finish);
                        return true;
                    });
                }
            }
        } catch (IOException e) {
            errors.record("host sockets", e);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

package io.dunlin.node.edge.host;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.tcp.sockets.internal.DrainLimit;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Ends a {@linkplain EventLoop.Handler#finish finishing} relay whose reader has stopped reading, because no workload is left
 * that would give up. Confined to the thread of its {@link EventLoop}.
 */
public final class StallWatch {
    private static final PrintableLog LOG = PrintableLog.of(StallWatch.class);

    /** The longest time without progress, which is the same as for the node's own sockets. */
    static final Duration MAX_STALL = DrainLimit.DEFAULT.stall();

    static final Duration INTERVAL = Duration.ofSeconds(1);

    private final EventLoop loop;
    private final EventLoop.Handler relay;
    private final LongSupplier progress;
    private final String reader;
    private long lastProgress;
    private int idleChecks;

    private StallWatch(EventLoop loop, EventLoop.Handler relay, LongSupplier progress, String reader) {
        this.loop = loop;
        this.relay = relay;
        this.progress = progress;
        this.reader = reader;
    }

    /**
     * Lets a relay continue, and watches it until it has ended.
     *
     * @param progress returns a number that changes while the reader reads
     * @param reader describes the reader for the log
     */
    public static void start(EventLoop loop, EventLoop.Handler relay, LongSupplier progress, String reader) {
        new StallWatch(loop, relay, progress, reader).check();
    }

    private void check() {
        relay.ready(); // The kernel reports a socket as writable only when a third of its buffer is free.
        if (!relay.isFinishing()) {
            return;
        }
        long current = progress.getAsLong();
        idleChecks = current == lastProgress ? idleChecks + 1 : 0;
        lastProgress = current;
        if (idleChecks > MAX_STALL.dividedBy(INTERVAL)) {
            LOG.warn(
                    "gave up the rest of a stream to {}, which has read nothing for {} s",
                    reader,
                    MAX_STALL.toSeconds());
            relay.end();
        } else {
            loop.schedule(INTERVAL, this::check);
        }
    }
}

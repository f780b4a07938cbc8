package io.dunlin.node.edge.host;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Judges and reports the evictions of relayed connections and flows. */
public final class Evictions {
    private static final long MAX_IDLE_IN_USE = TimeUnit.SECONDS.toNanos(10);

    private Evictions() {}

    /**
     * Returns whether a UDP flow is probably still needed. Nothing marks its end, so a full table is normal for single
     * requests such as DNS queries. Those have soon been idle for longer than they were active.
     *
     * @param activeNanos the time from its first to its latest datagram
     */
    public static boolean isInUse(long activeNanos, long idleNanos) {
        return idleNanos < Math.min(activeNanos, MAX_IDLE_IN_USE);
    }

    /** Logs and counts an eviction on the loop's thread, because the caller holds the socket stack's lock. */
    public static void report(EventLoop loop, String relay) {
        loop.execute(() -> loop.errors()
                .record(
                        relay,
                        new IOException("reset a connection that was stalled for 10 s, because stalled connections"
                                + " have exhausted the TCP memory: give the JVM a larger heap (-Xmx)")));
    }
}

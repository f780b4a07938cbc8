package io.dunlin.node.edge.host;

import java.io.IOException;

/** Reports the relayed connections that the TCP stack resets to free memory. */
public final class Evictions {
    private Evictions() {}

    /** Logs and counts an eviction on the loop's thread, because the caller holds the socket stack's lock. */
    public static void report(EventLoop loop, String relay) {
        loop.execute(() -> loop.errors()
                .record(
                        relay,
                        new IOException("reset a connection that was stalled for 10 s, because stalled connections"
                                + " have exhausted the TCP memory: give the JVM a larger heap (-Xmx)")));
    }
}

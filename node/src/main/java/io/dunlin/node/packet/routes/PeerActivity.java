package io.dunlin.node.packet.routes;

import java.util.concurrent.atomic.AtomicInteger;

/** Records whether the path to one peer carries traffic. It outlives the snapshots that refer to it. Thread-safe. */
final class PeerActivity {
    private static final int IDLE = 0;

    /** The last call to {@link #drain} reported the peer, and no packet has passed since. */
    private static final int REPORTED = 1;

    private static final int ACTIVE = 2;

    private final AtomicInteger state = new AtomicInteger(IDLE);
    private final Runnable onFirstUse;

    PeerActivity(Runnable onFirstUse) {
        this.onFirstUse = onFirstUse;
    }

    /** Records a packet. On a busy path this is only a read, so the workers do not contend for the cache line. */
    void mark() {
        if (state.get() != ACTIVE && state.getAndSet(ACTIVE) == IDLE) {
            onFirstUse.run();
        }
    }

    /** Returns whether a packet has been recorded since the last call. */
    boolean drain() {
        return state.getAndUpdate(before -> before == ACTIVE ? REPORTED : IDLE) == ACTIVE;
    }
}

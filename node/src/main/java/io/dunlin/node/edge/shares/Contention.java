package io.dunlin.node.edge.shares;

/**
 * Notices that several networks compete for a thread. Long turns are cheapest for one network by itself, but each delays the
 * calls of all others (docs/adr/0126). Confined to that thread.
 */
public final class Contention {
    /** How long the turn of a second network is remembered. */
    public static final long MEMORY_NANOS = 1_000_000_000;

    /** The time after which a network starts no further work in its turn, without contention and with it. */
    public static final long LONG_TURN_NANOS = 250_000;

    public static final long SHORT_TURN_NANOS = 60_000;

    private long noticedNanos;
    private int lastNetwork;

    public Contention(long nowNanos) {
        noticedNanos = nowNanos - MEMORY_NANOS;
    }

    /** Records the turn of a network, which is identified by a number other than 0. */
    public void onTurn(int network, long nowNanos) {
        if (network != lastNetwork && lastNetwork != 0) {
            noticedNanos = nowNanos;
        }
        lastNetwork = network;
    }

    public boolean isRecent(long nowNanos) {
        return nowNanos - noticedNanos < MEMORY_NANOS;
    }

    public long turnNanos(long nowNanos) {
        return isRecent(nowNanos) ? SHORT_TURN_NANOS : LONG_TURN_NANOS;
    }
}

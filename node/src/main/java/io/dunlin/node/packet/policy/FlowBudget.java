package io.dunlin.node.packet.policy;

/** Bounds the memory by which the flow tables of all guarded endpoints of a node may grow. Thread-safe. */
final class FlowBudget {
    private final long limit;
    private final Runnable onOverflow;
    private long used; // guarded by this

    /**
     * Creates a budget of the given number of bytes.
     *
     * @param onOverflow is told when a table that may not grow evicts a flow that is in use
     */
    FlowBudget(long limit, Runnable onOverflow) {
        this.limit = limit;
        this.onOverflow = onOverflow;
    }

    void reportOverflow() {
        onOverflow.run();
    }

    /**
     * Reserves memory, and returns whether it was available.
     *
     * @param isForPeer whether a peer's flow needs it. Those get only half of the budget, so that a flood from an allowed
     *     source leaves room for the connections that endpoints open
     */
    synchronized boolean reserve(long bytes, boolean isForPeer) {
        boolean fits = used + bytes <= (isForPeer ? limit / 2 : limit);
        used += fits ? bytes : 0;
        return fits;
    }

    synchronized void release(long bytes) {
        used -= bytes;
    }
}

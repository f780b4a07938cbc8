package io.dunlin.gossip.sockets;

/**
 * The memory limits for a transport's TCP streams. A peer is unauthenticated until its message is complete, so
 * incomplete inbound messages are confined to their own small share of the heap. Unauthenticated peers therefore cannot
 * exhaust the memory needed for anything else.
 *
 * @param unfinished the limit for incomplete inbound messages, in bytes
 * @param calls the combined limit for outgoing and incoming responses, in bytes
 */
record StreamLimits(long unfinished, long calls) {
    private static final int UNFINISHED_DIVISOR = 20;
    private static final int CALLS_DIVISOR = 8;

    /**
     * The upper bound for both memory limits, in bytes, regardless of heap size. It is enough for any realistic amount
     * of concurrent traffic.
     */
    private static final long MAX_BYTES = 96L << 20;

    static StreamLimits ofHeap(long maxHeap) {
        return new StreamLimits(
                Math.min(MAX_BYTES, maxHeap / UNFINISHED_DIVISOR), Math.min(MAX_BYTES, maxHeap / CALLS_DIVISOR));
    }
}

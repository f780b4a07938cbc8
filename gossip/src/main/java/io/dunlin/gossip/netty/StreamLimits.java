package io.dunlin.gossip.netty;

/**
 * The memory limits for the streams of a transport. A peer is unauthenticated until its message is complete, so
 * incomplete inbound messages are confined to their own small share of the heap. Unauthenticated peers therefore cannot
 * exhaust the memory needed for anything else.
 *
 * @param unfinished the limit for incomplete inbound messages, in bytes
 * @param calls the limit for responses, both those sent to peers and those received for this member's calls, in bytes
 */
record StreamLimits(long unfinished, long calls) {
    private static final int UNFINISHED_DIVISOR = 20;
    private static final int CALLS_DIVISOR = 8;

    /** The cap on each limit, in bytes. This covers any realistic concurrent traffic, however large the heap is. */
    private static final long MAX_BYTES = 96L << 20;

    static StreamLimits ofHeap(long maxHeap) {
        return new StreamLimits(
                Math.min(MAX_BYTES, maxHeap / UNFINISHED_DIVISOR), Math.min(MAX_BYTES, maxHeap / CALLS_DIVISOR));
    }
}

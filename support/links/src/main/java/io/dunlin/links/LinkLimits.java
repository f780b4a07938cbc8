package io.dunlin.links;

import java.time.Duration;

/**
 * The bounds on what peers can make a member hold. Connections that have proven nothing, links, and connections to
 * managers are limited separately, so that none of them can displace the others.
 *
 * @param unproven the maximum number of accepted connections in their handshake, each of which has a thread
 * @param handshakeTimeout the time for the whole handshake of an accepted connection
 * @param links the number of links above which no more are accepted, and the maximum number of connections to managers.
 *     Apart from the shared memory, a link holds at most 220 KiB, or 370 KiB with TLS
 * @param messageBytes the memory for large messages, shared by all links
 * @param packetBytes the native memory for packet queues, shared by all links
 * @param spliceIdleTimeout the time after which an idle connection to a manager is closed
 */
record LinkLimits(
        int unproven,
        Duration handshakeTimeout,
        int links,
        long messageBytes,
        long packetBytes,
        Duration spliceIdleTimeout) {
    private static final long MIB = 1 << 20;

    static LinkLimits ofHeap(long maxHeap) {
        return new LinkLimits(
                64,
                Duration.ofSeconds(10),
                Math.clamp(maxHeap / MIB, 32, 4096),
                Math.min(96 * MIB, maxHeap / 8),
                Math.clamp(maxHeap / 8, 2 * MIB, 64 * MIB),
                Duration.ofMinutes(2));
    }
}

package io.dunlin.node.packet.bulk;

import io.dunlin.vxlan.packet.PacketBatch;

/**
 * Notices encrypted bulk traffic that arrives one datagram at a time. It samples one packet from every few megabytes, which
 * finds the busiest peers without a table. Not thread-safe.
 */
final class BulkDetector {
    static final int BYTES_PER_SAMPLE = 4 << 20;
    private static final long WINDOW_NANOS = 1_000_000_000;

    // The sizes of full datagrams. With jumbo frames and on loopback, UDP has large packets of its own.
    private static final int MIN_LENGTH = 1000;
    private static final int MAX_LENGTH = 4096;

    private long windowStart;
    private int bytes;

    /** Returns the index of a packet whose sender deserves a link, or {@link PacketBatch#NO_PACKET}. */
    int sample(PacketBatch batch, long nowNanos) {
        if (batch.count() > batch.slotsUsed()) {
            return PacketBatch.NO_PACKET; // The kernel has coalesced datagrams.
        }
        if (bytes == 0 || nowNanos - windowStart > WINDOW_NANOS) {
            windowStart = nowNanos;
            bytes = 0;
        }
        for (int i = 0; i < batch.count(); i++) {
            int length = batch.length(i);
            bytes += length >= MIN_LENGTH && length <= MAX_LENGTH && batch.isOpened(i) ? length : 0;
            if (bytes >= BYTES_PER_SAMPLE) {
                bytes = 0;
                return i;
            }
        }
        return PacketBatch.NO_PACKET;
    }
}

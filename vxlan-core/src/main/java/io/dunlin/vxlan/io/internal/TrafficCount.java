package io.dunlin.vxlan.io.internal;

import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.packet.PacketBatch;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts a device's traffic. Thread-safe, because workers may share a device; the counters are updated once per batch.
 */
public final class TrafficCount {
    private final AtomicLong sentPackets = new AtomicLong();
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicLong receivedPackets = new AtomicLong();
    private final AtomicLong receivedBytes = new AtomicLong();

    /** Creates counters that start at zero. */
    public TrafficCount() {}

    /** Counts the packets from index {@code from} to the end of the batch as sent by the workload. */
    public void sent(PacketBatch batch, int from) {
        long bytes = 0;
        int to = batch.count();
        for (int i = from; i < to; i++) {
            bytes += batch.length(i);
        }
        if (to > from) {
            sentPackets.getAndAdd(to - from);
            sentBytes.getAndAdd(bytes);
        }
    }

    /**
     * Counts packets {@code from} (inclusive) to {@code to} (exclusive) as received by the workload, skipping dropped
     * packets.
     */
    public void received(PacketBatch batch, int from, int to) {
        long packets = 0;
        long bytes = 0;
        for (int i = from; i < to; i++) {
            if (!batch.isDropped(i) && !batch.isPart(i)) {
                packets++;
                bytes += batch.totalLength(i);
            }
        }
        if (packets > 0) {
            receivedPackets.getAndAdd(packets);
            receivedBytes.getAndAdd(bytes);
        }
    }

    /** Returns the totals so far. The four counters are read one after another, not atomically. */
    public Traffic snapshot() {
        return new Traffic(sentPackets.get(), sentBytes.get(), receivedPackets.get(), receivedBytes.get());
    }
}

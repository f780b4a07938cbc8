package io.dunlin.node.packet.path;

import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.packet.PacketBatch;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Records which device each packet of the outbound batch came from, so that each device is charged for its own. Confined to the
 * worker's thread. Does not allocate.
 */
final class Senders {
    private static final int NOT_ROUTED = -1;

    /** The consecutive packets that one device has added. */
    private static final class Range {
        private @Nullable PacketDevice device;
        private int from;
        private int to;
    }

    private final PacketBatch batch;
    private final Range[] ranges;

    /** The length of each packet as the workload sent it. */
    private final int[] lengths;

    private int count;

    /** The size of the batch when its last packet had been routed. */
    private int routed = NOT_ROUTED;

    Senders(PacketBatch batch) {
        this.batch = batch;
        this.lengths = new int[batch.capacity()];
        this.ranges = new Range[batch.slots()]; // A device takes at least one slot.
        Arrays.setAll(ranges, _ -> new Range());
    }

    /** Records that the packets from an index onward were just read from a device. */
    void add(PacketDevice device, int from) {
        Range range = ranges[count++];
        range.device = device;
        range.from = from;
        range.to = batch.count();
        for (int i = from; i < range.to; i++) {
            lengths[i] = batch.length(i);
        }
    }

    /** Records that all packets of the batch have a destination, or have been dropped. */
    void onRouted() {
        routed = batch.count();
    }

    /**
     * Returns whether the batch holds unsent packets, all of which have been routed. After a stage has failed, it has not, and must
     * be discarded: its remaining packets would go to the destinations of an earlier batch, in any network.
     */
    boolean hasRoutedAll() {
        return routed == batch.count();
    }

    /** Returns whether the batch can be sent. It returns true only once for a batch, even if sending fails. */
    boolean beginSending() {
        boolean canSend = hasRoutedAll();
        routed = NOT_ROUTED;
        return canSend;
    }

    /** Charges each device for its packets that were sent, and forgets the devices. */
    void countSent() {
        for (int k = 0; k < count; k++) {
            countSent(ranges[k]);
        }
        clear();
    }

    private void countSent(Range range) {
        long packets = 0;
        long bytes = 0;
        long outsideBytes = 0;
        for (int i = range.from; i < range.to; i++) {
            if (!batch.isDropped(i) && !batch.isRefused(i) && !batch.isCountedLater(i)) {
                packets++;
                bytes += lengths[i];
                outsideBytes += batch.isOutside(i) ? lengths[i] : 0;
            }
        }
        Objects.requireNonNull(range.device).countSent(packets, bytes, outsideBytes);
    }

    void clear() {
        while (count > 0) {
            ranges[--count].device = null;
        }
        routed = NOT_ROUTED;
    }
}

package io.dunlin.node.packet.capture;

import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.packet.PacketBatch;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Copies the packets that one worker exchanges with captured devices. It is not modified once the worker has it.
 * Confined to the worker's thread. Does not allocate or block.
 */
public final class Tap {
    private final IdentityHashMap<PacketDevice, List<Target>> targets = new IdentityHashMap<>();
    private final LongSupplier nanoClock;

    private record Target(CaptureRing ring, CaptureInterface where) {}

    Tap(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    void add(PacketDevice queue, CaptureRing ring, CaptureInterface where) {
        targets.computeIfAbsent(queue, _ -> new ArrayList<>()).add(new Target(ring, where));
    }

    /** Captures the packets from an index onward, which were just read from the worker's queue of a device. */
    public void fromDevice(PacketDevice queue, PacketBatch batch, int from) {
        copy(queue, batch, from, batch.count(), true);
    }

    /** Captures the packets {@code from} (inclusive) to {@code to} (exclusive), before they are written to the queue. */
    public void toDevice(PacketDevice queue, PacketBatch batch, int from, int to) {
        copy(queue, batch, from, to, false);
    }

    private void copy(PacketDevice queue, PacketBatch batch, int from, int to, boolean isOutbound) {
        List<Target> captures = targets.get(queue);
        if (captures == null) {
            return;
        }
        // The worker's own time is that of its last poll, which may precede the request that this packet answers.
        long nanos = nanoClock.getAsLong();
        for (int k = 0; k < captures.size(); k++) {
            Target target = captures.get(k);
            for (int i = from; i < to; i++) {
                if (!batch.isDropped(i) && !batch.isPart(i)) {
                    target.ring().add(batch, i, target.where(), isOutbound, nanos);
                }
            }
        }
    }
}

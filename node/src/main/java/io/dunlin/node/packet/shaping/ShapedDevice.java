package io.dunlin.node.packet.shaping;

import io.dunlin.common.pacing.FairPool;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.io.internal.Poller;
import io.dunlin.vxlan.packet.PacketBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One queue of an endpoint's device, behind the endpoint's rate limits (docs/adr/0127). Routes and workers get it in place
 * of the device, so an endpoint without a limit runs none of this code. In each limited direction:
 *
 * <ol>
 *   <li>A batch passes unchanged if nothing waits and the {@link Pacer} covers all of it.
 *   <li>Otherwise its GSO packets are segmented, so that TCP loses single segments, and each packet is copied into a {@link
 *       ShapingQueue} with its departure time. One that would wait too long is dropped.
 *   <li>The worker's {@link Shaper} releases the packets at that time, to the outbound path or to the device.
 * </ol>
 */
public final class ShapedDevice implements PacketDevice {
    private final PacketDevice device;
    private final List<ShapedDevice> queues;
    private final Shaper shaper;

    // Null in a direction without a limit.
    private final @Nullable ShapingQueue fromWorkload;
    private final @Nullable ShapingQueue toWorkload;

    // Confined to the thread of the shaper's worker.
    private Poller.Duty outbound = _ -> 0;
    private boolean isReleasing;

    private ShapedDevice(
            PacketDevice device,
            List<ShapedDevice> queues,
            Shaper shaper,
            @Nullable Pacer sending,
            @Nullable Pacer receiving) {
        this.device = device;
        this.queues = queues;
        this.shaper = shaper;
        this.fromWorkload = sending == null ? null : new ShapingQueue(sending, shaper);
        this.toWorkload = receiving == null ? null : new ShapingQueue(receiving, shaper);
    }

    /**
     * Returns the device behind the given limits, or the device itself if there are none.
     *
     * @param sendRate the workload's send rate in bits per second, or 0 for no limit
     * @param receiveRate its receive rate
     * @param shapers the shaper of the worker that reads from each of the device's queues
     */
    public static PacketDevice of(PacketDevice device, long sendRate, long receiveRate, List<Shaper> shapers) {
        if (sendRate == 0 && receiveRate == 0) {
            return device;
        }
        Pacer sending = sendRate == 0 ? null : new Pacer(sendRate);
        Pacer receiving = receiveRate == 0 ? null : new Pacer(receiveRate);
        var queues = new ArrayList<ShapedDevice>();
        for (int i = 0; i < shapers.size(); i++) {
            queues.add(new ShapedDevice(device.queue(i), queues, shapers.get(i), sending, receiving));
        }
        return queues.getFirst();
    }

    /** Like {@link PacketDevice#receive}, but the batch must be empty. */
    @Override
    public int receive(PacketBatch batch) throws IOException {
        if (fromWorkload == null) {
            return device.receive(batch);
        }
        long now = shaper.nowNanos();
        int received = isReleasing ? 0 : device.receive(batch);
        if (received > 0 && fromWorkload.tryPass(batch, 0, received, now)) {
            return received;
        }
        for (int i = 0; i < received; i++) {
            if (!batch.isDropped(i)) {
                segment(batch, i);
                fromWorkload.offer(batch, i, now);
            }
        }
        shaper.countDrops(batch);
        batch.clear();
        fromWorkload.drainTo(batch, now);
        return batch.count();
    }

    /** Segments a valid unicast GSO packet. Any other is queued whole, and left to the outbound path's own checks. */
    private static void segment(PacketBatch batch, int i) {
        if (!batch.isSuperPacket(i)) {
            return;
        }
        IpCheck.check(batch, i);
        if (!batch.isDropped(i)) {
            Segmenter.check(batch, i);
        }
        if (batch.isDropped(i)) {
            batch.revive(i);
        } else if (batch.isSuperPacket(i)) {
            Segmenter.cut(batch, i, 0);
        }
    }

    @Override
    public void send(PacketBatch batch, int from, int to) {
        long now = shaper.nowNanos();
        if (toWorkload == null || toWorkload.tryPass(batch, from, to, now)) {
            device.send(batch, from, to);
            return;
        }
        for (int i = from; i < to; i++) {
            if (!batch.isDropped(i)) {
                toWorkload.offer(batch, i, now);
            }
        }
    }

    void open(FairPool.Share share, Poller.Duty duty) {
        outbound = duty;
        if (fromWorkload != null) {
            fromWorkload.open(share);
        }
        if (toWorkload != null) {
            toWorkload.open(share);
        }
    }

    /** Releases the packets that may depart, through the batch of the worker's outbound path. */
    void release(PacketBatch batch, long nowNanos) {
        if (toWorkload != null) {
            batch.clear();
            toWorkload.drainTo(batch, nowNanos);
            if (batch.count() > 0) {
                device.send(batch, 0, batch.count());
                shaper.countDrops(batch);
            }
        }
        if (fromWorkload != null && !fromWorkload.isEmpty()) {
            isReleasing = true;
            try {
                var _ = outbound.run(nowNanos);
            } catch (IOException e) {
                throw new UncheckedIOException(e); // Only reading the device throws this.
            } finally {
                isReleasing = false;
            }
        }
    }

    void discard() {
        if (fromWorkload != null) {
            fromWorkload.close();
        }
        if (toWorkload != null) {
            toWorkload.close();
        }
    }

    @Override
    public boolean takesSuperPackets(int protocol) {
        return toWorkload == null && device.takesSuperPackets(protocol);
    }

    @Override
    public boolean takesPartialChecksums() {
        return toWorkload == null && device.takesPartialChecksums();
    }

    @Override
    public int queues() {
        return queues.size();
    }

    @Override
    public PacketDevice queue(int number) {
        return queues.size() == 1 ? this : queues.get(number);
    }

    // The remaining methods delegate to the device.

    @Override
    public String name() {
        return device.name();
    }

    @Override
    public int descriptor() {
        return device.descriptor();
    }

    @Override
    public boolean isReady() {
        return device.isReady();
    }

    @Override
    public void signalTo(Signal signal) {
        device.signalTo(signal);
    }

    @Override
    public void countSent(long packets, long bytes, long outsideBytes) {
        device.countSent(packets, bytes, outsideBytes);
    }

    @Override
    public Traffic traffic() {
        return device.traffic();
    }

    @Override
    public void close() {
        device.close();
    }
}

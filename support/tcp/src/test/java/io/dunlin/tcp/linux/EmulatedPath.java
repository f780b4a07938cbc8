package io.dunlin.tcp.linux;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.internal.Poller;
import io.dunlin.vxlan.io.linux.internal.EpollPoller;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

/** Carries packets between two hosts in real time, with delay, loss and reordering. It closes their devices. */
final class EmulatedPath implements AutoCloseable {
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared for equality.
    private record InTransit(long due, long number, PacketDevice to, byte[] bytes) {}

    private final Conditions conditions;
    private final Host one;
    private final Host other;
    private final Poller poller = EpollPoller.open();
    private final PacketBatch batch = new PacketBatch(16, 65_535);
    private final Queue<InTransit> inTransit =
            new PriorityQueue<>(Comparator.comparingLong(InTransit::due).thenComparingLong(InTransit::number));
    private final FutureTask<Boolean> carrier = new FutureTask<>(this::carry);
    private final AtomicInteger toLose = new AtomicInteger();
    private long packets;
    private long dataPackets;
    private volatile long heldUntil = System.nanoTime();
    private volatile long busyUntil = System.nanoTime();
    private volatile boolean isCut;
    private volatile boolean isClosed;

    EmulatedPath(Conditions conditions, Host one, Host other) throws IOException {
        this.conditions = conditions;
        this.one = one;
        this.other = other;
        poller.add(one.device(), _ -> receive(one.device()));
        poller.add(other.device(), _ -> receive(other.device()));
        Thread.ofPlatform().name("emulated-path").daemon().start(carrier);
    }

    /** Loses all packets, or stops doing so. */
    void cut(boolean cut) {
        isCut = cut;
    }

    /** Loses the next packets, in whichever direction they go. */
    void loseNext(int count) {
        toLose.set(count);
    }

    /** Holds all packets back for a while without losing any, as a garbage collection in a router or peer does. */
    void hold(int millis) {
        heldUntil = System.nanoTime() + MILLISECONDS.toNanos(millis);
    }

    /** Returns the {@link System#nanoTime} at which the last packet that was sent so far arrives. */
    long busyUntil() {
        return busyUntil;
    }

    private boolean carry() throws IOException {
        while (!isClosed) {
            long now = System.nanoTime();
            while (!inTransit.isEmpty() && inTransit.element().due() <= now && heldUntil <= now) {
                deliver(inTransit.remove());
            }
            long due = inTransit.isEmpty() ? 0 : Math.max(inTransit.element().due(), heldUntil);
            int ready = poller.poll(inTransit.isEmpty() ? -1 : Math.max(0, due - System.nanoTime()));
            for (int i = 0; i < ready; i++) {
                poller.ready(i).run(now);
            }
        }
        return true;
    }

    private void deliver(InTransit packet) {
        batch.clear();
        batch.memory().put(batch.nextStart(), packet.bytes(), 0, packet.bytes().length);
        batch.append(packet.bytes().length);
        packet.to().send(batch, 0, 1);
    }

    private int receive(PacketDevice from) throws IOException {
        batch.clear();
        from.receive(batch);
        for (int i = 0; i < batch.count(); i++) {
            byte[] packet = batch.memory().toArray(batch.start(i), batch.length(i));
            if (Packets.isTcp(packet)) {
                for (byte[] segment :
                        batch.isSuperPacket(i) ? Packets.split(packet, batch.segmentSize(i)) : List.of(packet)) {
                    send(segment);
                }
            }
        }
        return batch.count();
    }

    private void send(byte[] packet) {
        boolean hasData = Packets.hasData(packet);
        dataPackets += hasData ? 1 : 0;
        if (isCut || toLose.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            return;
        }
        if (hasData && isDue(conditions.loseEvery())) {
            return;
        }
        if (Packets.has(packet, TcpHeader.FLAG_SYN)) {
            Packets.removeOptions(packet, conditions.removedOptions());
        }
        Packets.setChecksum(packet);
        long delay = MILLISECONDS.toNanos(conditions.roundTripMillis()) / 2;
        long due = System.nanoTime() + delay + (hasData && isDue(conditions.delayEvery()) ? delay : 0);
        busyUntil = Math.max(busyUntil, due);
        Host to = IpHeader.destination(Memory.of(packet), 0).equals(one.address()) ? one : other;
        inTransit.add(new InTransit(due, packets++, to.device(), packet));
    }

    /**
     * In slow start, a fault at packet n is noticed when packet 2n is sent. The first fault comes early, so that chance
     * does not decide whether the second belongs to the same congestion event.
     */
    private boolean isDue(int every) {
        return every > 0 && dataPackets % every == every / 4;
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        poller.raise();
        try {
            carrier.get();
        } catch (ExecutionException | InterruptedException e) {
            throw new IOException("the emulated path failed", e);
        } finally {
            poller.close();
            one.device().close();
            other.device().close();
            batch.close();
        }
    }
}

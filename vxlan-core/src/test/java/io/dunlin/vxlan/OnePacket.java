package io.dunlin.vxlan;

import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import org.jspecify.annotations.Nullable;

/**
 * A batch with a single packet, for testing a stage. The rest of the slot is filled with garbage, to expose reads
 * beyond the packet.
 */
public final class OnePacket implements AutoCloseable {
    public final PacketBatch batch = new PacketBatch(1, 65_535);

    public OnePacket(byte[] packet) {
        put(packet);
    }

    void put(byte[] packet) {
        batch.clear();
        batch.memory().segment().fill((byte) 0xa5);
        batch.memory().put(batch.nextStart(), packet);
        batch.append(packet.length);
    }

    /** Returns the reason for which {@link IpCheck} drops a packet, or null if it passes. */
    static @Nullable DropReason check(byte[] packet) {
        try (var one = new OnePacket(packet)) {
            IpCheck.check(one.batch, 0);
            return one.batch.dropReason(0);
        }
    }

    /** Returns a batch with a packet that has passed {@link IpCheck}. */
    static OnePacket checked(byte[] packet) {
        var one = new OnePacket(packet);
        IpCheck.check(one.batch, 0);
        if (one.batch.isDropped(0)) {
            one.close();
            throw new AssertionError("dropped: " + one.batch.dropReason(0));
        }
        return one;
    }

    public byte[] bytes() {
        return slice(batch.start(0), batch.length(0));
    }

    byte[] slice(int at, int length) {
        return batch.memory().toArray(at, length);
    }

    @Override
    public void close() {
        batch.close();
    }
}

package io.dunlin.benchmarks;

import io.dunlin.vxlan.packet.PacketBatch;

/** Copies prebuilt packets into a packet batch. */
public final class Batches {
    private Batches() {}

    /**
     * Appends a packet.
     *
     * @return the index of the packet in the batch
     */
    public static int add(PacketBatch batch, byte[] packet) {
        batch.memory().put(batch.nextStart(), packet);
        return batch.append(packet.length);
    }
}

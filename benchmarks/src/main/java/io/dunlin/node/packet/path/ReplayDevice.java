package io.dunlin.node.packet.path;

import io.dunlin.benchmarks.AlwaysReady;
import io.dunlin.benchmarks.Batches;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.packet.PacketBatch;

/**
 * A fake packet device that receives the same packet repeatedly and discards everything sent to it. The packet's bytes
 * are copied into the batch only once, which works because the data path does not modify them. The benchmark therefore
 * measures the data path and not the copying. The device must always be used with the same batch.
 */
final class ReplayDevice extends AlwaysReady implements PacketDevice {
    private static final int TCP_CHECKSUM = 16;

    private final byte[] packet;
    private final int segmentSize;
    private final int checksumFrom;
    private int written;

    /** The number of packets that the next call of {@link #receive} returns. */
    int waiting;

    ReplayDevice(byte[] packet) {
        this(packet, 0, 0);
    }

    /**
     * Creates a device that replays the given packet, optionally as a TCP GSO packet.
     *
     * @param segmentSize the segment size of a TCP GSO packet, or 0 for an ordinary packet
     * @param checksumFrom the offset of the TCP header in the packet
     */
    ReplayDevice(byte[] packet, int segmentSize, int checksumFrom) {
        this.packet = packet;
        this.segmentSize = segmentSize;
        this.checksumFrom = checksumFrom;
    }

    @Override
    public String name() {
        return "replay";
    }

    @Override
    public int receive(PacketBatch batch) {
        for (int i = 0; i < waiting; i++) {
            if (i < written) {
                batch.append(packet.length);
            } else {
                Batches.add(batch, packet);
                written++;
            }
            if (segmentSize > 0) {
                batch.setSegmentSize(i, segmentSize);
                batch.setChecksumPartial(
                        i, batch.start(i) + checksumFrom, batch.start(i) + checksumFrom + TCP_CHECKSUM);
            }
        }
        return waiting;
    }

    /**
     * Returns whether this device accepts coalesced (GRO) packets. It does so only if the packet that it replays is a
     * GSO packet.
     */
    @Override
    public boolean takesSuperPackets(int protocol) {
        return segmentSize > 0;
    }

    @Override
    public boolean takesPartialChecksums() {
        return true;
    }

    @Override
    public void send(PacketBatch batch, int from, int to) {}

    @Override
    public void close() {}
}

package io.dunlin.benchmarks.hotloop;

import io.dunlin.benchmarks.AlwaysReady;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import java.util.List;

/**
 * A device that copies prepared requests into each batch, and discards what is sent to it. Like a TUN device with
 * offloads, it leaves checksums and segmentation to the node, and accepts coalesced packets.
 */
final class ClientDevice extends AlwaysReady implements PacketDevice {
    private static final int TCP_CHECKSUM = 16;

    private final Traffic traffic;
    private final byte[][] requests;

    // The requests of the next batch.
    private final Memory prepared = Memory.allocate(1 << 16);
    private final int[] lengths;
    private int next;

    ClientDevice(Traffic traffic, List<Connection> connections) {
        this.traffic = traffic;
        this.lengths = new int[traffic.connections];
        this.requests = connections.stream()
                .map(each -> each.request(traffic.segmentsPerConnection() * traffic.segmentBytes(each.number())))
                .toArray(byte[][]::new);
        prepare();
    }

    /** Moves on to the next connections. Their requests may miss the cache here, outside the measurement. */
    void prepare() {
        int at = 0;
        for (int i = 0; i < lengths.length; i++) {
            byte[] request = requests[next];
            next = (next + 1) % requests.length;
            prepared.put(at, request);
            lengths[i] = request.length;
            at += request.length;
        }
    }

    @Override
    public int receive(PacketBatch batch) {
        int at = 0;
        for (int length : lengths) {
            prepared.copyTo(batch.memory(), at, batch.nextStart(), length);
            at += length;
            int index = batch.append(length);
            int tcp = batch.start(index) + Connection.IP_HEADER;
            batch.setChecksumPartial(index, tcp, tcp + TCP_CHECKSUM);
            if (traffic == Traffic.GSO) {
                batch.setSegmentSize(index, traffic.segmentBytes(0));
            }
        }
        return lengths.length;
    }

    @Override
    public void send(PacketBatch batch, int from, int to) {}

    @Override
    public String name() {
        return "client";
    }

    @Override
    public boolean takesSuperPackets(int protocol) {
        return true;
    }

    @Override
    public boolean takesPartialChecksums() {
        return true;
    }

    @Override
    public void close() {}
}

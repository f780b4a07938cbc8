package io.dunlin.benchmarks.hotloop;

import io.dunlin.benchmarks.AlwaysReady;
import io.dunlin.benchmarks.Batches;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.packet.PacketBatch;
import java.util.List;

/**
 * A device that copies the same requests into every batch, and discards what is sent to it. Like a TUN device with
 * offloads, it leaves checksums and segmentation to the node, and accepts coalesced packets.
 */
final class ClientDevice extends AlwaysReady implements PacketDevice {
    private static final int TCP_CHECKSUM = 16;

    private final Traffic traffic;
    private final byte[][] requests;

    ClientDevice(Traffic traffic, List<Connection> connections) {
        this.traffic = traffic;
        this.requests = connections.stream()
                .map(each -> each.request(traffic.segmentsPerConnection() * traffic.segmentBytes()))
                .toArray(byte[][]::new);
    }

    @Override
    public int receive(PacketBatch batch) {
        for (byte[] request : requests) {
            int index = Batches.add(batch, request);
            int tcp = batch.start(index) + Connection.IP_HEADER;
            batch.setChecksumPartial(index, tcp, tcp + TCP_CHECKSUM);
            if (traffic == Traffic.GSO) {
                batch.setSegmentSize(index, traffic.segmentBytes());
            }
        }
        return requests.length;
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

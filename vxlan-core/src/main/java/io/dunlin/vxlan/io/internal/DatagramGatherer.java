package io.dunlin.vxlan.io.internal;

import io.dunlin.common.host.DirectBuffers;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/** Extracts individual datagrams from a batch, for sockets that send one at a time. Not thread-safe. */
final class DatagramGatherer {
    /** Scratch buffer for a segment whose headers and payload are not contiguous. */
    private final ByteBuffer gathered = DirectBuffers.allocate(PacketBatch.HEAD_ROOM + 65_535);

    private final Memory gatheredMemory = Memory.of(MemorySegment.ofBuffer(gathered));

    /**
     * Returns a packet, or one segment of a segmented packet, as a contiguous buffer that is valid until the next call.
     *
     * @param i the index of the packet
     * @param k the index of the segment within the packet
     */
    ByteBuffer gather(PacketBatch batch, int i, int k) {
        if (!batch.isCut(i)) {
            return batch.memory()
                    .segment()
                    .asSlice(batch.start(i), batch.length(i))
                    .asByteBuffer();
        }
        if (batch.isSideBySide(i)) {
            return batch.memory()
                    .segment()
                    .asSlice(batch.datagram(i, k), batch.datagramLength(i, k))
                    .asByteBuffer();
        }
        int head = batch.headLength(i);
        int body = batch.bodyLength(i, k);
        batch.memory().copyTo(gatheredMemory, batch.head(i, k), 0, head);
        batch.memory().copyTo(gatheredMemory, batch.body(i, k), head, body);
        return gathered.clear().limit(head + body);
    }
}

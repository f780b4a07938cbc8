package io.dunlin.node.packet.bulk;

import io.dunlin.node.packet.transit.PathFrame;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.net.ProtocolException;

/**
 * Reads frames from a stream directly into the buffers of a batch. A frame is the length of an ESP packet in two bytes,
 * followed by that packet. Not thread-safe.
 */
final class FrameReader {
    static final int PREFIX = 2;
    static final int MAX_PACKET = 65_535;

    private final Source source;
    private final IpAddress peer;

    /** The start of an incomplete frame, which cannot stay in a batch. */
    private final byte[] kept = new byte[PREFIX + MAX_PACKET];

    private int keptBytes;
    private long total;

    /** A stream that does not block. */
    interface Source {
        /** Reads at most the given number of bytes, and returns their number. */
        int read(Memory into, int at, int bytes) throws IOException;
    }

    FrameReader(Source source, IpAddress peer) {
        this.source = source;
        this.peer = peer;
    }

    /** Returns the total length of the complete frames. */
    long total() {
        return total;
    }

    /** Appends packets until the batch is full or the stream is drained. The batch must have room for the largest. */
    void read(PacketBatch batch) throws IOException {
        Memory memory = batch.memory();
        boolean mayHaveMore = true;
        while (mayHaveMore && !batch.isFull()) {
            int at = batch.nextStart() - PREFIX;
            memory.put(at, kept, 0, keptBytes);
            int frame = keptBytes < PREFIX ? 0 : PREFIX + memory.u16(at);
            // The next frame's prefix is read into the buffer's tailroom, so that a frame takes one system call.
            int end = keptBytes + source.read(memory, at + keptBytes, frame + PREFIX - keptBytes);
            mayHaveMore = end == frame + PREFIX;
            if (frame > 0 && end >= frame) {
                append(batch, frame);
                keptBytes = end - frame;
                memory.get(at + frame, kept, 0, keptBytes);
            } else {
                memory.get(at + keptBytes, kept, keptBytes, end - keptBytes);
                keptBytes = end;
            }
        }
    }

    private void append(PacketBatch batch, int frame) throws ProtocolException {
        int index = batch.append(frame - PREFIX);
        batch.setPeer(index, peer.high(), peer.low());
        batch.setSourcePort(index, 0);
        total += frame;
        if (!PathFrame.isEsp(batch, index)) {
            batch.drop(index, DropReason.PATH_NOT_ENCRYPTED);
            throw new ProtocolException("it has carried something other than ESP");
        }
    }
}

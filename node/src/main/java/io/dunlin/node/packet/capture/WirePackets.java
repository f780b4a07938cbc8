package io.dunlin.node.packet.capture;

import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.packet.PacketBatch;

/**
 * Turns a captured record into the packets that a link without offloads would carry: it segments a GSO packet, and
 * completes a partial checksum. Otherwise several UDP datagrams would appear as one, which no dissector can decode. A
 * record whose offloads do not match its contents stays as it is. Not thread-safe.
 */
final class WirePackets {
    private static final int MAX_PACKET = 65_535;

    private final PacketBatch batch = new PacketBatch(1, MAX_PACKET);
    private int length;

    /** Replaces the current packets with those of the ring's oldest record, and returns the record's header. */
    CaptureRing.Entry takeFrom(CaptureRing ring) {
        batch.clear();
        CaptureRing.Entry entry = ring.take(batch.memory(), batch.nextStart());
        batch.append(entry.stored());
        length = entry.length();
        if (entry.stored() == entry.length()) {
            performOffloads(entry);
        }
        return entry;
    }

    private void performOffloads(CaptureRing.Entry entry) {
        int start = batch.start(0);
        if (entry.checksumFrom() != CaptureRing.NO_OFFLOAD) {
            batch.setChecksumPartial(0, start + entry.checksumFrom(), start + entry.checksumAt());
        }
        if (entry.segmentSize() != 0) {
            batch.setSegmentSize(0, entry.segmentSize());
        }
        if (batch.isChecksumPartial(0) || batch.isSuperPacket(0)) {
            // The check locates the transport header. A packet that it rejects has none, and is recorded unchanged.
            IpCheck.checkMulticast(batch, 0);
        }
        if (!batch.isDropped(0)) {
            Segmenter.check(batch, 0);
        }
        if (batch.isDropped(0)) {
            return;
        }
        if (batch.isSuperPacket(0)) {
            Segmenter.cut(batch, 0, 0);
        } else {
            Segmenter.completeChecksum(batch, 0);
        }
    }

    int count() {
        return batch.segments(0);
    }

    /** Returns the original length of packet {@code k}, in bytes. */
    int length(int k) {
        return batch.isCut(0) ? batch.headLength(0) + batch.bodyLength(0, k) : length;
    }

    /** Copies as much of packet {@code k} as was captured and fits, and returns the number of bytes. */
    int copy(int k, byte[] target) {
        if (!batch.isCut(0)) {
            int bytes = Math.min(batch.length(0), target.length);
            batch.memory().get(batch.start(0), target, 0, bytes);
            return bytes;
        }
        int bytes = Math.min(length(k), target.length);
        int headers = Math.min(batch.headLength(0), bytes);
        batch.memory().get(batch.head(0, k), target, 0, headers);
        batch.memory().get(batch.body(0, k), target, headers, bytes - headers);
        return bytes;
    }
}

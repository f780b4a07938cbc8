package io.dunlin.node.packet.path;

import io.dunlin.ipsec.EspSeal;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.node.packet.bulk.Invitation;
import io.dunlin.vxlan.internal.EspRoom;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import io.dunlin.vxlan.wire.internal.VxlanHeader;
import org.jspecify.annotations.Nullable;

/**
 * The stage that encrypts the packets of encrypted networks, with ESP in transport mode around the VXLAN UDP datagram
 * (RFC 4303 section 3.1.1). An ordinary packet is encrypted in place. Each segment of a GSO packet is encrypted
 * separately into a contiguous output area, so its payload is traversed only once. A packet that cannot be encrypted is
 * queued briefly ({@link HeldPackets}) or dropped, and is never sent in plaintext. Confined to the worker's thread.
 * Does not allocate, except possibly in the AEAD engine.
 */
final class EspOutbound {
    /** Source ports come from the dynamic range (RFC 7348 section 5). */
    private static final int FIRST_SOURCE_PORT = 49_152;

    private static final int SOURCE_PORTS = 16_384;

    private final EspContexts contexts;
    private final Counters counters;

    EspOutbound(EspContexts contexts, Counters counters) {
        this.contexts = contexts;
        this.counters = counters;
    }

    /** Returns the key for a packet's VTEP, or null if there is none yet. */
    EspContexts.@Nullable Outbound keyFor(PacketBatch batch, int index) {
        return contexts.outbound(batch.peerHigh(index), batch.peerLow(index));
    }

    /** Queues a packet that has no key, or drops it if the queue is full. The caller must not send it. */
    void hold(PacketBatch batch, int index, long nowNanos) {
        if (contexts.held().hold(batch, index, nowNanos)) {
            counters.add(Counter.ESP_HELD_BACK, batch.segments(index));
        } else {
            batch.drop(index, DropReason.NO_SECURITY_ASSOCIATION);
        }
    }

    /**
     * Encrypts or drops a VXLAN packet. If it is a segmented GSO packet, each segment is encrypted.
     *
     * @param header the number of uninitialized bytes to leave in front of each ESP packet, for a relay header
     */
    void seal(EspContexts.Outbound to, PacketBatch batch, int index, int header) {
        int datagrams = batch.segments(index);
        long sequence = to.seal().take(datagrams);
        if (sequence == 0) {
            batch.drop(index, DropReason.SECURITY_ASSOCIATION_USED_UP);
            return;
        }
        if (!batch.isCut(index)) {
            sealInPlace(to.seal(), batch, index, sequence);
            batch.prepend(index, header);
        } else {
            sealSegments(to.seal(), batch, index, header, sequence);
        }
        counters.add(Counter.ESP_SEALED, datagrams);
    }

    boolean hasKey(IpAddress vtep) {
        return contexts.outbound(vtep.high(), vtep.low()) != null;
    }

    /** Encrypts a VXLAN packet that stands for the given number of segments. It is dropped if its VTEP has lost its key. */
    void sealWhole(PacketBatch batch, int index, int segments) {
        EspContexts.Outbound to = keyFor(batch, index);
        if (to == null) {
            batch.drop(index, DropReason.NO_SECURITY_ASSOCIATION);
            return;
        }
        long sequence = to.seal().takeForLarge(segments);
        if (sequence == 0) {
            batch.drop(index, DropReason.SECURITY_ASSOCIATION_USED_UP);
        } else {
            sealInPlace(to.seal(), batch, index, sequence);
            counters.add(Counter.ESP_SEALED, 1);
        }
    }

    private static void sealInPlace(EspSeal context, PacketBatch batch, int index, long sequence) {
        int packet = batch.length(index);
        int at = batch.prepend(index, EspRoom.BEFORE);
        batch.resize(index, EspRoom.sealed(packet));
        seal(context, batch.memory(), at + EspHeader.LENGTH, packet, at, batch.flow(index), sequence);
    }

    /** Appends an encrypted invitation. Returns its index, or {@link PacketBatch#NO_PACKET} if the VTEP has no key. */
    int append(PacketBatch batch, IpAddress vtep, Invitation invitation) {
        EspContexts.Outbound to = contexts.outbound(vtep.high(), vtep.low());
        long sequence = to == null ? 0 : to.seal().take(1);
        if (to == null || sequence == 0) {
            return PacketBatch.NO_PACKET;
        }
        int index = batch.append(EspSeal.sealedLength(Invitation.LENGTH));
        int at = batch.start(index);
        invitation.write(batch.memory(), at + EspHeader.LENGTH);
        to.seal().seal(batch.memory(), at + EspHeader.LENGTH, Invitation.LENGTH, at, sequence, Invitation.NEXT_HEADER);
        batch.setPeer(index, vtep.high(), vtep.low());
        batch.setPeerPort(index, to.port());
        counters.add(Counter.ESP_SEALED, 1);
        return index;
    }

    /**
     * Encrypts the segments of a GSO packet in order. Each segment's headers are written in front of its payload,
     * overwriting data that has already been encrypted. The ESP trailer temporarily overwrites the first bytes of the
     * next segment, which are saved and restored. The AEAD engine therefore receives each segment as one contiguous
     * buffer in a single call.
     */
    private static void sealSegments(EspSeal context, PacketBatch batch, int index, int header, long sequence) {
        Memory memory = batch.memory();
        int datagrams = batch.segments(index);
        int headerLength = batch.headLength(index);
        batch.laySideBySide(
                index,
                header + EspRoom.sealed(headerLength + batch.segmentSize(index)),
                header + EspRoom.sealed(headerLength + batch.bodyLength(index, datagrams - 1)));
        for (int k = 0; k < datagrams; k++) {
            int packet = headerLength + batch.bodyLength(index, k);
            int udp = batch.gather(index, k, UdpHeader.LENGTH);
            int end = udp + UdpHeader.LENGTH + packet;
            long saved = memory.hostI64(end);
            seal(context, memory, udp, packet, batch.datagram(index, k) + header, batch.flow(index), sequence + k);
            memory.hostI64(end, saved);
        }
    }

    /**
     * Writes the inner UDP header and encrypts one VXLAN datagram.
     *
     * @param udp the offset at which to write the inner UDP header, directly before the VXLAN packet
     * @param to the offset at which the ESP packet starts
     */
    private static void seal(EspSeal context, Memory memory, int udp, int packet, int to, int flow, long sequence) {
        writeUdpHeader(memory, udp, flow, packet);
        context.seal(memory, udp, UdpHeader.LENGTH + packet, to, sequence, IpProtocol.UDP);
    }

    /** Writes the inner UDP header for a VXLAN packet of {@code packet} bytes. */
    static void writeUdpHeader(Memory memory, int at, int flow, int packet) {
        UdpHeader.writeUnsummed(memory, at, sourcePort(flow), VxlanHeader.PORT, UdpHeader.LENGTH + packet);
    }

    private static int sourcePort(int flow) {
        return FIRST_SOURCE_PORT + ((flow ^ flow >>> 16) & SOURCE_PORTS - 1);
    }
}

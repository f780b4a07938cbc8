package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.io.linux.TunDevice;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/**
 * Writes the packets of a batch to a {@link TunDevice} using gather I/O. Confined to the sending thread. Does not
 * allocate.
 */
public final class TunWriter {
    /**
     * The number of BIG TCP writes to skip after one has failed. Each attempt makes the kernel search for high-order
     * pages, which is expensive.
     */
    private static final int BIG_TCP_BACKOFF = 64;

    private final CallState state = new CallState();
    private final boolean headers;
    private final boolean supportsBigTcp;
    private final BigTcp bigTcp = new BigTcp();
    private final IovecArray iovecs = new IovecArray(BigTcp.MAX_IOVECS);

    /**
     * A shared, all-zero virtio-net header. It is used for GSO segments, which have no headroom for a header of their
     * own.
     */
    private final Memory plainHeader = Memory.allocate(VirtioNetHeader.LENGTH);

    private int descriptor;
    private int backoff;

    /**
     * Creates a writer for one TUN queue.
     *
     * @param headers whether each packet is preceded by a {@link VirtioNetHeader}
     * @param supportsBigTcp whether the kernel accepts {@link BigTcp} packets
     */
    public TunWriter(boolean headers, boolean supportsBigTcp) {
        this.headers = headers;
        this.supportsBigTcp = supportsBigTcp;
    }

    /** Writes the packets, and marks those that the device rejects as dropped. */
    public void send(int device, PacketBatch batch, int from, int to) {
        descriptor = device;
        for (int i = from; i < to; i++) {
            if (!batch.isDropped(i) && !batch.isPart(i)) {
                if (batch.isCut(i)) {
                    sendSegments(batch, i);
                } else if (!sendBigTcp(batch, i, to)) {
                    send(batch, i);
                }
            }
        }
    }

    /**
     * Tries to send the packet as part of a BIG TCP packet, and returns whether it has been sent. The kernel rejects a
     * BIG TCP packet if it cannot allocate high-order pages.
     */
    private boolean sendBigTcp(PacketBatch batch, int i, int to) {
        if (bigTcp.hasSent(i)) {
            return true;
        }
        if (!supportsBigTcp || !bigTcp.gather(batch, i, to, iovecs)) {
            return false;
        }
        if (backoff > 0) {
            backoff--;
            return false;
        }
        if (writeIovecs() < 0) {
            backoff = BIG_TCP_BACKOFF;
            return false;
        }
        bigTcp.sent();
        return true;
    }

    private void send(PacketBatch batch, int i) {
        if (headers) {
            writeHeader(batch, i, batch.prepend(i, VirtioNetHeader.LENGTH));
        }
        int result;
        if (batch.next(i) == PacketBatch.NO_PACKET) {
            do {
                result = FileCalls.write(state, descriptor, batch.address(i), batch.length(i));
            } while (result == -Errno.EINTR);
        } else {
            iovecs.clear();
            for (int part = i; part != PacketBatch.NO_PACKET; part = batch.next(part)) {
                iovecs.add(batch.address(part), batch.length(part));
            }
            result = writeIovecs();
        }
        if (headers) {
            batch.strip(i, VirtioNetHeader.LENGTH);
        }
        if (result < 0) {
            batch.drop(i, dropReason(-result));
        }
    }

    private static void writeHeader(PacketBatch batch, int i, int at) {
        Memory memory = batch.memory();
        VirtioNetHeader.writePlain(memory, at);
        int packet = at + VirtioNetHeader.LENGTH;
        if (batch.isChecksumPartial(i)) {
            int from = batch.checksumFrom(i);
            VirtioNetHeader.writeChecksum(memory, at, from - packet, batch.checksumAt(i) - from);
        }
        if (batch.isSuperPacket(i)) {
            int transport = batch.transport(i);
            if (batch.protocol(i) == IpProtocol.UDP) {
                int length = transport - packet + UdpHeader.LENGTH;
                VirtioNetHeader.writeGso(memory, at, VirtioNetHeader.GSO_UDP, length, batch.segmentSize(i));
            } else {
                boolean ipv4 = IpHeader.version(memory, packet) == 4;
                boolean reduced = (TcpHeader.flags(memory, transport) & TcpHeader.FLAG_CWR) != 0;
                int type = (ipv4 ? VirtioNetHeader.GSO_TCPV4 : VirtioNetHeader.GSO_TCPV6)
                        | (reduced ? VirtioNetHeader.GSO_ECN : 0);
                int length = transport - packet + TcpHeader.headerLength(memory, transport);
                VirtioNetHeader.writeGso(memory, at, type, length, batch.segmentSize(i));
            }
        }
    }

    /**
     * Writes the segments of a GSO packet one by one. The packet was segmented in software because the device does not
     * accept GSO packets.
     */
    private void sendSegments(PacketBatch batch, int i) {
        long memory = batch.memory().address();
        for (int k = 0; k < batch.segments(i); k++) {
            iovecs.clear();
            if (headers) {
                iovecs.add(plainHeader.address(), VirtioNetHeader.LENGTH);
            }
            iovecs.add(memory + batch.head(i, k), batch.headLength(i));
            iovecs.add(memory + batch.body(i, k), batch.bodyLength(i, k));
            int result = writeIovecs();
            if (result < 0) {
                batch.drop(i, dropReason(-result));
                return;
            }
        }
    }

    private int writeIovecs() {
        int result;
        do {
            result = FileCalls.writev(state, descriptor, iovecs.address(0), iovecs.count());
        } while (result == -Errno.EINTR);
        return result;
    }

    private static DropReason dropReason(int errno) {
        return switch (errno) {
            case Errno.EAGAIN, Errno.ENOBUFS, Errno.ENOMEM -> DropReason.DEVICE_FULL;
            case Errno.EIO, Errno.EBADFD, Errno.EBADF, Errno.ENODEV, Errno.ENETDOWN -> DropReason.DEVICE_DOWN;
            default -> DropReason.DEVICE_REFUSED;
        };
    }
}

package io.dunlin.vxlan.io.linux;

import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.TcpHeader;
import io.dunlin.vxlan.wire.UdpHeader;

/** Writes packets of a batch to a {@link TunDevice}, gathered from where their pieces lie. Belongs to the thread that sends; allocates nothing. */
final class TunWriter {
    /** After a big packet was refused, so many go in their parts: the attempt costs the kernel a search for large pages. */
    private static final int PAUSE = 64;

    private final CallState state = new CallState();
    private final boolean headers;
    private final boolean takesBig;
    private final BigTcp big = new BigTcp();
    private final IovecArray pieces = new IovecArray(BigTcp.MOST_PIECES);

    /** The header of a packet that is gathered from pieces with none before them. */
    private final Memory plainHeader = Memory.allocate(VirtioNetHeader.LENGTH);

    private int descriptor;
    private int pause;

    /**
     * @param headers whether each packet has a {@link VirtioNetHeader} before it
     * @param takesBig whether the reader takes {@link BigTcp}
     */
    TunWriter(boolean headers, boolean takesBig) {
        this.headers = headers;
        this.takesBig = takesBig;
    }

    /** Drops what the device does not take. */
    void send(int device, PacketBatch batch, int from, int to) {
        descriptor = device;
        for (int i = from; i < to; i++) {
            if (!batch.isDropped(i) && !batch.isPart(i)) {
                if (batch.isCut(i)) {
                    sendSegments(batch, i);
                } else if (!sendBig(batch, i, to)) {
                    send(batch, i);
                }
            }
        }
    }

    /** Returns whether the packet has left as a part of a big one. The kernel refuses that where it finds no large pages for it. */
    private boolean sendBig(PacketBatch batch, int i, int to) {
        if (big.hasSent(i)) {
            return true;
        }
        if (!takesBig || !big.gather(batch, i, to, pieces)) {
            return false;
        }
        if (pause > 0) {
            pause--;
            return false;
        }
        if (writePieces() < 0) {
            pause = PAUSE;
            return false;
        }
        big.sent();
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
            pieces.clear();
            for (int part = i; part != PacketBatch.NO_PACKET; part = batch.next(part)) {
                pieces.add(batch.address(part), batch.length(part));
            }
            result = writePieces();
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

    /** A super-packet that was cut because the device takes none. */
    private void sendSegments(PacketBatch batch, int i) {
        long memory = batch.memory().address();
        for (int k = 0; k < batch.segments(i); k++) {
            pieces.clear();
            if (headers) {
                pieces.add(plainHeader.address(), VirtioNetHeader.LENGTH);
            }
            pieces.add(memory + batch.head(i, k), batch.headLength(i));
            pieces.add(memory + batch.body(i, k), batch.bodyLength(i, k));
            int result = writePieces();
            if (result < 0) {
                batch.drop(i, dropReason(-result));
                return;
            }
        }
    }

    private int writePieces() {
        int result;
        do {
            result = FileCalls.writev(state, descriptor, pieces.address(0), pieces.count());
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

package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/**
 * Detects received packets whose checksum or segmentation offload was never performed. This happens if the peer is a
 * Linux VXLAN device that sends through a veth interface. A veth accepts partial checksums and GSO packets, and
 * forwards them unchanged (docs/adr/0007).
 *
 * <p>A partial checksum (CHECKSUM_PARTIAL in Linux's include/linux/skbuff.h) is the uninverted sum of the
 * pseudo-header: {@code __tcp_v4_send_check} and {@code udp4_hwcsum} write {@code ~csum_tcpudp_magic(…, 0)}. In one out
 * of 65,536 packets, a complete checksum happens to have the same value. Such a false positive is harmless, because
 * recomputing the checksum gives the same result.
 */
public final class PeerOffloads {
    private PeerOffloads() {}

    /**
     * Detects and marks a partial (offloaded) checksum. The packet must have passed {@link IpCheck}. If the packet has
     * a partial checksum and is longer than {@code mtu}, the sender never segmented it. It is then marked as a GSO
     * packet, provided that it can be segmented.
     */
    public static void check(PacketBatch batch, int index, int mtu) {
        boolean isPartial = hasPartialChecksum(batch, index);
        if (isPartial) {
            batch.setChecksumPartial(index, batch.transport(index), checksumOffset(batch, index));
        }
        if (batch.isSuperPacket(index)) {
            if (isPartial) {
                Segmenter.check(batch, index);
            } else {
                batch.setOrdinary(index);
            }
        } else if (isPartial && batch.length(index) > mtu && batch.protocol(index) == IpProtocol.TCP) {
            // The sender's segment size is unknown, but TCP is a byte stream, so any size works.
            batch.setSegmentSize(index, Math.max(mtu - Segmenter.headers(batch, index), 1));
            Segmenter.check(batch, index);
        }
    }

    private static boolean hasPartialChecksum(PacketBatch batch, int index) {
        int transport = batch.transport(index);
        int protocol = batch.protocol(index);
        return transport != PacketBatch.NO_TRANSPORT
                && (protocol == IpProtocol.TCP || protocol == IpProtocol.UDP)
                && batch.memory().u16(checksumOffset(batch, index)) == partialChecksum(batch, index)
                // a fragment never has a partial checksum, because Linux computes the checksum before fragmenting
                && !Segmenter.isFragment(batch.memory(), batch.start(index), transport);
    }

    /** Returns the value that the checksum field of a TCP or UDP packet holds if the checksum is partial. */
    static int partialChecksum(PacketBatch batch, int index) {
        int ip = batch.start(index);
        int bytes = batch.length(index) - (batch.transport(index) - ip);
        return InternetChecksum.partial(
                InternetChecksum.pseudoHeader(batch.memory(), ip, batch.protocol(index), bytes));
    }

    /** Returns the offset of the TCP or UDP checksum field. */
    static int checksumOffset(PacketBatch batch, int index) {
        return batch.transport(index)
                + (batch.protocol(index) == IpProtocol.TCP ? TcpHeader.CHECKSUM : UdpHeader.CHECKSUM);
    }
}

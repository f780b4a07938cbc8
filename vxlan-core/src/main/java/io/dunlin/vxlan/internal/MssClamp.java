package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Segmenter;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;

/**
 * Clamps the maximum segment size (MSS) option of a TCP SYN (RFC 9293 section 3.7.1) to fit the inner MTU, so that TCP
 * does not depend on ICMP for path MTU discovery.
 */
public final class MssClamp {
    private MssClamp() {}

    /**
     * Clamps the MSS of a packet that passed {@link IpCheck}.
     *
     * @param mtu the inner MTU, in bytes
     * @return whether the packet was modified
     */
    public static boolean clamp(PacketBatch batch, int index, int mtu) {
        int tcp = batch.transport(index);
        if (batch.protocol(index) != IpProtocol.TCP || tcp == PacketBatch.NO_TRANSPORT) {
            return false;
        }
        Memory memory = batch.memory();
        if ((TcpHeader.flags(memory, tcp) & TcpHeader.FLAG_SYN) == 0) {
            return false;
        }
        boolean ipv4 = IpHeader.version(memory, batch.start(index)) == 4;
        int limit = mtu - (ipv4 ? Ipv4Header.LENGTH : Ipv6Header.LENGTH) - TcpHeader.LENGTH;
        int header = TcpHeader.headerLength(memory, tcp);
        int at = TcpHeader.LENGTH;
        while (at < header) {
            int kind = TcpHeader.optionByte(memory, tcp, at);
            if (kind == TcpHeader.OPTION_END) {
                return false;
            }
            if (kind == TcpHeader.OPTION_NOP) {
                at++;
                continue;
            }
            int length = at + 1 < header ? TcpHeader.optionByte(memory, tcp, at + 1) : 0;
            if (length < 2 || at + length > header) {
                return false; // malformed options, which the receiver cannot parse either
            }
            if (kind == TcpHeader.OPTION_MSS && length == 4) {
                if (TcpHeader.optionWord(memory, tcp, at + 2) <= limit) {
                    return false;
                }
                // the incremental checksum update below does not work on a partial (offloaded) checksum
                Segmenter.completeChecksum(batch, index);
                TcpHeader.setOptionWord(memory, tcp, at + 2, limit);
                return true;
            }
            at += length;
        }
        return false;
    }
}

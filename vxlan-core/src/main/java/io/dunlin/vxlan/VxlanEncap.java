package io.dunlin.vxlan;

import io.dunlin.vxlan.internal.TunnelEcn;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.internal.Ecn;
import io.dunlin.vxlan.wire.internal.EthernetHeader;
import io.dunlin.vxlan.wire.internal.VxlanHeader;

/**
 * The pipeline stage that prepends Ethernet and VXLAN headers (RFC 7348 section 5) in place to an IP packet, or to each
 * segment of a GSO packet. All checksums are complete after this stage.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class VxlanEncap {
    /** The number of bytes that encapsulation prepends. */
    public static final int OVERHEAD = VxlanHeader.LENGTH + EthernetHeader.LENGTH;

    private VxlanEncap() {}

    /** Encapsulates an IP packet that passed {@link Segmenter#check} for sending on the underlay. */
    public static void encap(PacketBatch batch, int index, int vni, long sourceMac, long destinationMac) {
        boolean ipv4 = IpHeader.version(batch.memory(), batch.start(index)) == 4;
        int type = ipv4 ? EthernetHeader.TYPE_IPV4 : EthernetHeader.TYPE_IPV6;
        TunnelEcn.encapsulate(batch, index);
        if (batch.isSuperPacket(index)) {
            write(batch, batch.prepend(index, OVERHEAD), vni, sourceMac, destinationMac, type);
            batch.strip(index, OVERHEAD);
            Segmenter.cut(batch, index, OVERHEAD);
        } else {
            Segmenter.completeChecksum(batch, index);
            write(batch, batch.prepend(index, OVERHEAD), vni, sourceMac, destinationMac, type);
        }
    }

    /**
     * Encapsulates a reply that was built in place from a received packet. The received packet's ECN mark is cleared.
     *
     * @hidden
     */
    public static void encap(PacketBatch batch, int index, int vni, long sourceMac, long destinationMac, int type) {
        batch.setEcn(index, Ecn.NOT_ECT);
        write(batch, batch.prepend(index, OVERHEAD), vni, sourceMac, destinationMac, type);
    }

    private static void write(PacketBatch batch, int at, int vni, long sourceMac, long destinationMac, int type) {
        VxlanHeader.write(batch.memory(), at, vni);
        EthernetHeader.write(batch.memory(), at + VxlanHeader.LENGTH, destinationMac, sourceMac, type);
    }
}

package io.dunlin.node.path;

import io.dunlin.ipsec.EspOpen;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.vxlan.EspRoom;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.UdpHeader;
import io.dunlin.vxlan.wire.VxlanHeader;
import org.jspecify.annotations.Nullable;

/**
 * The stage that decrypts ESP packets in place and strips the inner UDP header. ESP and VXLAN share one UDP port. The
 * first payload bit distinguishes them: it is set in Dunlin's SPIs and clear in a VXLAN header. Confined to the
 * worker's thread. Does not allocate, except possibly in the AEAD engine.
 */
final class EspInbound {
    /** The bit in the first payload byte that distinguishes an ESP packet from a VXLAN packet. */
    private static final int ESP = 0x80;

    /** The one-byte payload of a NAT keepalive packet (RFC 3948 section 2.3). */
    private static final int KEEPALIVE = 0xff;

    private final EspContexts contexts;
    private final Counters counters;

    EspInbound(EspContexts contexts, Counters counters) {
        this.contexts = contexts;
        this.counters = counters;
    }

    /**
     * Decrypts an ESP packet and marks it as decrypted, or drops it if decryption fails. Other packets are left
     * unchanged. Afterwards the packet is expected to start with a VXLAN header.
     */
    void decrypt(PacketBatch batch, int index) {
        if (batch.length(index) == 0 || batch.memory().u8(batch.start(index)) < ESP) {
            return;
        }
        DropReason fault = fault(batch, index);
        if (fault != null) {
            batch.drop(index, fault);
        } else {
            batch.setOpened(index);
            counters.add(Counter.ESP_OPENED, 1);
        }
    }

    private @Nullable DropReason fault(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int offset = batch.start(index);
        int length = batch.length(index);
        if (length == 1 && memory.u8(offset) == KEEPALIVE) {
            return DropReason.NAT_KEEPALIVE;
        }
        if (!EspHeader.checkLength(length)) {
            return DropReason.ESP_MALFORMED;
        }
        EspContexts.Inbound from = contexts.inbound(EspHeader.spi(memory, offset));
        if (from == null || from.low() != batch.peerLow(index) || from.high() != batch.peerHigh(index)) {
            return DropReason.ESP_UNKNOWN_SPI;
        }
        int payload = from.open().open(memory, offset, length, IpProtocol.UDP);
        if (payload < 0) {
            return reason(payload);
        }
        int udp = offset + EspHeader.LENGTH;
        if (!UdpHeader.checkLength(payload)) {
            return DropReason.ESP_MALFORMED;
        }
        if (UdpHeader.destinationPort(memory, udp) != VxlanHeader.PORT) {
            return DropReason.ESP_OTHER_PROTOCOL;
        }
        int datagram =
                // any bytes after the datagram are TFC padding (RFC 4303 section 2.7)
                UdpHeader.datagramLength(memory, udp);
        if (datagram < UdpHeader.LENGTH || datagram > payload) {
            return DropReason.ESP_MALFORMED;
        }
        batch.strip(index, EspRoom.BEFORE);
        batch.resize(index, datagram - UdpHeader.LENGTH);
        return null;
    }

    private static DropReason reason(int failure) {
        return switch (failure) {
            case EspOpen.REPLAYED -> DropReason.ESP_REPLAYED;
            case EspOpen.NOT_AUTHENTIC -> DropReason.ESP_NOT_AUTHENTIC;
            case EspOpen.OTHER_PROTOCOL -> DropReason.ESP_OTHER_PROTOCOL;
            default -> DropReason.ESP_MALFORMED;
        };
    }
}

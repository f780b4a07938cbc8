package io.dunlin.node.packet.path;

import io.dunlin.ipsec.EspOpen;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.node.packet.routes.PathSnapshot;
import io.dunlin.node.packet.routes.PeerPath;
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
 * first payload bit distinguishes them: it is set in Dunlin's SPIs and clear in a VXLAN header.
 *
 * <p>A peer that supports paths may send from any address, relay or link, because the SPI identifies it and the two
 * ends may use different paths. Any other peer must send from its VTEP address.
 *
 * <p>Confined to the worker's thread. Does not allocate, except possibly in the AEAD engine.
 */
final class EspInbound {
    /** The one-byte payload of a NAT keepalive packet (RFC 3948 section 2.3). */
    private static final int KEEPALIVE = 0xff;

    private final EspContexts contexts;
    private final Counters counters;

    private @Nullable PathSnapshot paths;

    // The association of the previous packet in the batch, and the path to its VTEP. A run needs only one lookup.
    private EspContexts.@Nullable Inbound sender;
    private @Nullable PeerPath senderPath;

    EspInbound(EspContexts contexts, Counters counters) {
        this.contexts = contexts;
        this.counters = counters;
    }

    /** Starts a batch, to which the given routes apply. */
    void begin(PathSnapshot current) {
        paths = current;
        sender = null;
    }

    /**
     * Decrypts an ESP packet and marks it as decrypted, or drops it if decryption fails. Afterwards the packet is
     * expected to start with a VXLAN header, and its peer is the VTEP of its security association.
     *
     * @param isIndirect whether the packet arrived through a relay, over a link or at a further local address
     */
    void decrypt(PacketBatch batch, int index, boolean isIndirect) {
        DropReason fault = fault(batch, index, isIndirect);
        if (fault != null) {
            batch.drop(index, fault);
        } else {
            batch.setOpened(index);
            counters.add(Counter.ESP_OPENED, 1);
        }
    }

    private @Nullable DropReason fault(PacketBatch batch, int index, boolean isIndirect) {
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
        if (from == null) {
            return DropReason.ESP_UNKNOWN_SPI;
        }
        PeerPath path = pathOf(from);
        boolean isDirect = !isIndirect && from.low() == batch.peerLow(index) && from.high() == batch.peerHigh(index);
        if (!isDirect && path == null) {
            return DropReason.ESP_UNKNOWN_SPI;
        }
        int payload = from.open().open(memory, offset, length, IpProtocol.UDP);
        if (payload < 0) {
            return reason(payload);
        }
        if (path != null && !(isDirect && path.isDirect())) {
            path.markActive();
            batch.setPeer(index, from.high(), from.low());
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

    @SuppressWarnings("ReferenceEquality") // contexts are compared by identity
    private @Nullable PeerPath pathOf(EspContexts.Inbound from) {
        if (from != sender && paths != null) {
            sender = from;
            senderPath = paths.ofVtep(from.high(), from.low());
        }
        return senderPath;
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

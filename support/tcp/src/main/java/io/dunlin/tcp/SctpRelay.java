package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Fragmenter;
import io.dunlin.vxlan.wire.internal.SctpPacket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Relays SCTP packets (RFC 9260) between other hosts, without implementing SCTP itself. Its {@link UdpFlow}s carry
 * whole packets, starting at the SCTP header. The ports of each packet are rewritten to those of its flow, and any
 * multihoming addresses that the sender advertises are {@linkplain SctpPacket#lead removed}. Neither the relay nor its
 * flows are thread-safe.
 */
public final class SctpRelay extends Flows {
    private static final int HOP_LIMIT = 64;

    /** The maximum length of an IP packet, in bytes. */
    private static final int MAX_PACKET = 65_535;

    private final int mtu;
    private final Fragmenter fragmenter;
    private final Consumer<ByteBuffer> sink;

    /** The output buffer. The {@code packet} field is another view of the same bytes. */
    private final ByteBuffer bytes;

    private final Memory packet;

    /**
     * Creates an SCTP relay.
     *
     * @param addresses the local addresses
     * @param mtu the maximum packet size in bytes; longer packets are fragmented
     * @param random a source of unpredictable numbers
     * @param sink receives the outgoing packets; the buffer is reused after each call
     */
    public SctpRelay(List<IpAddress> addresses, int mtu, RandomGenerator random, Consumer<ByteBuffer> sink) {
        super(addresses, random);
        this.fragmenter = new Fragmenter(mtu, random.nextInt());
        this.mtu = mtu;
        this.bytes = ByteBuffer.allocate(mtu);
        this.packet = Memory.of(bytes.array());
        this.sink = sink;
    }

    @Override
    boolean isBound(int port) {
        return false;
    }

    /**
     * Sends an SCTP packet with the flow's ports.
     *
     * @param data a {@linkplain SctpPacket#isRight valid} SCTP packet, which is modified in place
     */
    @Override
    boolean send(FourTuple tuple, ByteBuffer data) {
        int length = data.remaining();
        if (length > MAX_PACKET - IpHeader.length(tuple.remote())) {
            // The packet is too long to forward. This can happen when a payload that was received over IPv4 does not
            // fit with the larger IPv6 header.
            return false;
        }
        SctpPacket.lead(data, tuple.localPort(), tuple.remotePort());
        if (IpHeader.length(tuple.remote()) + length > mtu) {
            fragmenter.cut(new IpPacket(tuple.local(), tuple.remote(), IpProtocol.SCTP, data), sink);
        } else {
            int at = IpHeader.write(packet, 0, length, HOP_LIMIT, IpProtocol.SCTP, tuple.local(), tuple.remote());
            packet.put(at, data, length);
            sink.accept(bytes.clear().limit(at + length));
        }
        return true;
    }

    /** Processes a received packet. A packet that is malformed or belongs to no flow is ignored. */
    public void take(Memory arrived, int bytes) {
        int at = Transport.headerOffset(arrived, bytes);
        if (at != 0 && Transport.protocol(arrived, 0) == IpProtocol.SCTP && bytes - at >= SctpPacket.LENGTH) {
            boolean _ = take(arrived, arrived.u16(at), arrived.u16(at + 2), at, bytes - at);
        }
    }

    /** Closes all flows. */
    public void closeAll() {
        closeFlows();
    }
}

package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.Memory;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Fragments packets that exceed a network's MTU (RFC 791 section 3.2, RFC 8200 section 4.5), as DNS responses often do.
 * The receiver's kernel reassembles them. Thread-safe.
 */
public final class Fragmenter {
    private static final int HOP_LIMIT = 64;

    /** The unit of fragment offsets, in bytes. The payload of every fragment except the last is a multiple of it. */
    private static final int UNIT = 8;

    private final int mtu;
    private final AtomicInteger identification;

    /**
     * Creates a fragmenter for one network.
     *
     * @param mtu the maximum size of a fragment in bytes, including its IP header
     * @param identification the IP identification of the first fragmented packet, incremented for each later one
     */
    public Fragmenter(int mtu, int identification) {
        this.mtu = mtu;
        this.identification = new AtomicInteger(identification);
    }

    /** Passes the packet to the {@code network} consumer, fragmenting it first if it exceeds the MTU. */
    public void cut(IpPacket packet, Consumer<ByteBuffer> network) {
        ByteBuffer whole = packet.bytes();
        if (whole.remaining() <= mtu) {
            network.accept(whole);
            return;
        }
        cut(
                packet.source(),
                packet.destination(),
                packet.protocol(),
                whole.position(IpHeader.length(packet.source())),
                network);
    }

    /**
     * Fragments an IP payload that does not fit in one packet, and passes the fragments to the {@code network}
     * consumer. Unlike the payload of an {@link IpPacket}, this payload may have the full 65,535 bytes that IPv6
     * allows.
     *
     * @param payload the transport header with its final checksum, followed by the data; the buffer's position is not
     *     changed
     */
    public void cut(IpAddress from, IpAddress to, int protocol, ByteBuffer payload, Consumer<ByteBuffer> network) {
        int headerLength = IpHeader.length(from) + (from.isIpv4() ? 0 : Ipv6Extension.LENGTH);
        int maxPayload = (mtu - headerLength) & -UNIT;
        if (maxPayload <= 0) {
            throw new IllegalArgumentException(
                    "cannot fragment for an MTU of " + mtu + ": expected at least " + (headerLength + UNIT));
        }
        int number = identification.getAndIncrement();
        for (int offset = 0; offset < payload.remaining(); offset += maxPayload) {
            int bytes = Math.min(maxPayload, payload.remaining() - offset);
            var content = new byte[headerLength + bytes];
            Memory fragment = Memory.of(content);
            boolean hasMore = offset + bytes < payload.remaining();
            if (from.isIpv4()) {
                var _ = IpHeader.write(fragment, 0, bytes, HOP_LIMIT, protocol, from, to);
                markIpv4(fragment, number, offset, hasMore);
            } else {
                int at = IpHeader.write(
                        fragment, 0, Ipv6Extension.LENGTH + bytes, HOP_LIMIT, Ipv6Extension.FRAGMENT, from, to);
                Ipv6Extension.writeFragment(fragment, at, protocol, offset, hasMore, number);
            }
            payload.get(payload.position() + offset, content, headerLength, bytes);
            network.accept(ByteBuffer.wrap(content));
        }
    }

    private static void markIpv4(Memory fragment, int number, int offset, boolean hasMore) {
        fragment.u16(Ipv4Header.IDENTIFICATION, number & 0xffff);
        fragment.u16(Ipv4Header.FRAGMENT, offset / UNIT | (hasMore ? Ipv4Header.MORE_FRAGMENTS : 0));
        fragment.u16(Ipv4Header.CHECKSUM, 0);
        fragment.u16(
                Ipv4Header.CHECKSUM, InternetChecksum.finish(InternetChecksum.sum(fragment, 0, Ipv4Header.LENGTH)));
    }
}

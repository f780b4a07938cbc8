package io.dunlin.vxlan.wire;

import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import java.nio.ByteBuffer;

/**
 * A complete IPv4 or IPv6 packet, for applications that write and read the packets of an in-memory endpoint:
 * <pre>{@code
 * endpoint.packets().write(IpPacket.udp(from, 40000, to, 53, query).bytes());
 * IpPacket response = IpPacket.read(buffer.flip());
 * }</pre>
 *
 * <p>Immutable. The data path does not use this class, because it allocates.
 *
 * @param source the source address
 * @param destination the destination address, of the same IP version
 * @param protocol the IP protocol number (see {@link IpProtocol})
 * @param payload the bytes after the IP header, which are copied; the whole packet must not exceed 65,535 bytes
 */
public record IpPacket(IpAddress source, IpAddress destination, int protocol, ByteBuffer payload) {
    /** The default TTL recommended by RFC 1700. */
    private static final int HOP_LIMIT = 64;

    private static final int MAX_PACKET = 65_535;

    public IpPacket {
        if (source.isIpv4() != destination.isIpv4()) {
            throw new IllegalArgumentException(
                    "packet from " + source + " to " + destination + ": the addresses have different IP versions");
        }
        if (protocol < 0 || protocol > 255) {
            throw new IllegalArgumentException("protocol " + protocol + ": expected 0 to 255");
        }
        int maxPayload = MAX_PACKET - IpHeader.length(source);
        if (payload.remaining() > maxPayload) {
            throw new IllegalArgumentException(
                    "payload of " + payload.remaining() + " bytes: expected at most " + maxPayload);
        }
        payload = ByteBuffer.allocate(payload.remaining())
                .put(payload.duplicate())
                .flip()
                .asReadOnlyBuffer();
    }

    @Override
    public ByteBuffer payload() {
        return payload.duplicate();
    }

    /** Creates a UDP datagram. */
    public static IpPacket udp(
            IpAddress source, int sourcePort, IpAddress destination, int destinationPort, byte[] data) {
        int bytes = UdpHeader.LENGTH + data.length;
        var content = new byte[bytes];
        Memory udp = Memory.of(content);
        UdpHeader.writeUnsummed(udp, 0, port(sourcePort), port(destinationPort), bytes);
        udp.put(UdpHeader.LENGTH, data);
        return new IpPacket(source, destination, IpProtocol.UDP, ByteBuffer.wrap(content));
    }

    private static int port(int port) {
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("port " + port + ": expected 0 to 65535");
        }
        return port;
    }

    /**
     * Creates an ICMP echo request (RFC 792, RFC 4443), as sent by ping(8).
     *
     * @param identifier the identifier shared by all requests of one ping session, 0 to 65,535
     * @param sequence the sequence number of this request, 0 to 65,535
     */
    public static IpPacket echoRequest(
            IpAddress source, IpAddress destination, int identifier, int sequence, byte[] data) {
        boolean isIpv4 = source.isIpv4();
        Memory echo = Memory.of(new byte[IcmpHeader.LENGTH + data.length]);
        int type = isIpv4 ? IcmpHeader.ECHO_REQUEST : IcmpHeader.V6_ECHO_REQUEST;
        IcmpHeader.write(echo, 0, type, 0, port(identifier) << 16 | port(sequence));
        echo.put(IcmpHeader.LENGTH, data);
        int protocol = isIpv4 ? IpProtocol.ICMP : IpProtocol.ICMPV6;
        return new IpPacket(source, destination, protocol, ByteBuffer.wrap(echo.toArray()));
    }

    /**
     * Parses a packet. IPv4 options are discarded, and IPv6 extension headers become part of the payload.
     *
     * @param packet the buffer whose remaining bytes are copied; its position is not changed
     * @throws IllegalArgumentException if the bytes are not an IP packet
     */
    public static IpPacket read(ByteBuffer packet) {
        var bytes = new byte[packet.remaining()];
        packet.duplicate().get(bytes);
        Memory memory = Memory.of(bytes);
        int version = bytes.length == 0 ? 0 : IpHeader.version(memory, 0);
        boolean isWhole = version == 4 ? Ipv4Header.checkLength(bytes.length) : Ipv6Header.checkLength(bytes.length);
        if (version != 4 && version != 6 || !isWhole) {
            throw notAPacket(bytes);
        }
        int header = version == 4 ? Ipv4Header.headerLength(memory, 0) : Ipv6Header.LENGTH;
        int total = version == 4
                ? Ipv4Header.totalLength(memory, 0)
                : Ipv6Header.LENGTH + Ipv6Header.payloadLength(memory, 0);
        if (header < Ipv4Header.LENGTH || total < header || total > bytes.length) {
            throw notAPacket(bytes);
        }
        int protocol = version == 4 ? Ipv4Header.protocol(memory, 0) : Ipv6Header.nextHeader(memory, 0);
        ByteBuffer payload = ByteBuffer.wrap(bytes, header, total - header);
        return new IpPacket(IpHeader.source(memory, 0), IpHeader.destination(memory, 0), protocol, payload);
    }

    private static IllegalArgumentException notAPacket(byte[] bytes) {
        return new IllegalArgumentException(
                "invalid packet of " + bytes.length + " bytes: expected an IPv4 or IPv6 packet");
    }

    /** Returns the data after the 8-byte UDP or ICMP header. */
    public ByteBuffer data() {
        if (payload.remaining() < UdpHeader.LENGTH) {
            throw new IllegalStateException(
                    "payload of " + payload.remaining() + " bytes is too short for a UDP or ICMP header");
        }
        return payload.slice(UdpHeader.LENGTH, payload.remaining() - UdpHeader.LENGTH);
    }

    /** Returns the packet in wire format, with checksums computed. */
    public ByteBuffer bytes() {
        int length = payload.remaining();
        Memory packet = Memory.of(new byte[IpHeader.length(source) + length]);
        int at = IpHeader.write(packet, 0, length, HOP_LIMIT, protocol, source, destination);
        packet.put(at, payload(), length);
        if (length >= UdpHeader.LENGTH) { // this check also covers ICMP, whose header is as long as the UDP header
            writeChecksum(packet, at, length);
        }
        return ByteBuffer.wrap(packet.toArray());
    }

    private void writeChecksum(Memory packet, int at, int length) {
        switch (protocol) {
            case IpProtocol.UDP -> {
                packet.u16(
                        at + UdpHeader.CHECKSUM,
                        InternetChecksum.partial(InternetChecksum.pseudoHeader(packet, 0, IpProtocol.UDP, length)));
                InternetChecksum.complete(packet, at, at + UdpHeader.CHECKSUM, at + length);
            }
            case IpProtocol.ICMP -> {
                IcmpHeader.setChecksum(packet, at, 0);
                IcmpHeader.completeIpv4(packet, at, length);
            }
            case IpProtocol.ICMPV6 -> {
                IcmpHeader.setChecksum(packet, at, 0);
                IcmpHeader.completeIpv6(packet, 0, at, length);
            }
            default -> {
                // other protocols' payloads are left unchanged
            }
        }
    }
}

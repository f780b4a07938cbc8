package io.dunlin.node.edge.gateway;

import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.tcp.fragments.Reassembly;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Extension;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The packet device through which data-path workers pass egress packets to a {@link NetworkGateway}. It validates each
 * packet's source and destination. TCP segments go directly from the worker's buffer to the gateway's user-space TCP
 * stack.
 */
final class GatewayDevice implements PacketDevice {
    /** The wrapped packet device, which belongs to the gateway's TCP stack. */
    private final MemoryDevice tcp;

    private final NetworkGateway gateway;
    private final HostSockets sockets;
    private final WorkloadOutput toWorkload;
    private final EgressPolicy policy;
    private final Reassembly fragments;
    private final LongSupplier nanoClock;

    /** Identifies this gateway's fragments. It is a separate object, so that they do not keep a closed gateway in memory. */
    private final Object fragmentScope = new Object();

    /**
     * Caches the most recent UDP flow, because the next datagram usually belongs to the same flow. Races between
     * workers are benign, because {@code Flow} is immutable and the cached value is checked against the datagram before
     * use.
     */
    private @Nullable Flow lastFlow;

    GatewayDevice(
            MemoryDevice tcp,
            NetworkGateway gateway,
            HostSockets sockets,
            WorkloadOutput toWorkload,
            EgressPolicy policy,
            Reassembly fragments,
            LongSupplier nanoClock) {
        this.tcp = tcp;
        this.gateway = gateway;
        this.sockets = sockets;
        this.toWorkload = toWorkload;
        this.policy = policy;
        this.fragments = fragments;
        this.nanoClock = nanoClock;
    }

    @Override
    public void send(PacketBatch batch, int from, int to) {
        for (int i = from; i < to; i++) {
            if (!batch.isDropped(i) && !batch.isPart(i)) {
                DropReason dropReason = handle(batch, i);
                if (dropReason != null) {
                    batch.drop(i, dropReason);
                }
            }
        }
    }

    private @Nullable DropReason handle(PacketBatch batch, int i) {
        Memory memory = batch.memory();
        int ip = batch.start(i);
        GatewayClient client = gateway.gatewayClient(IpHeader.sourceHigh(memory, ip), IpHeader.sourceLow(memory, ip));
        if (client == null) {
            return DropReason.UNKNOWN_DESTINATION;
        }
        int transport = batch.transport(i);
        boolean isIpv4 = IpHeader.version(memory, ip) == 4;
        if (isIpv4 ? Ipv4Header.isFragment(memory, ip) : Ipv6Header.nextHeader(memory, ip) == Ipv6Extension.FRAGMENT) {
            batch.setCountedLater(i);
            return handleFragment(client, Memory.of(memory.toArray(ip, batch.length(i))));
        }
        int header = isIpv4 ? Ipv4Header.LENGTH : Ipv6Header.LENGTH;
        // This rejects packets with IP options, which applications do not send.
        if (transport != ip + header) {
            return DropReason.OUTSIDE_REFUSED;
        }
        int protocol = batch.protocol(i);
        if (protocol == IpProtocol.TCP) {
            return handleTcp(client, batch, i, transport);
        }
        if (isIcmp(protocol) && !isEchoRequest(memory, ip, transport)) {
            tcp.send(batch, i, i + 1); // An ICMP error refers to a segment that the TCP stack has sent.
            return null;
        }
        batch.setCountedLater(i);
        if (protocol == IpProtocol.UDP && batch.isCut(i) && allows(client, memory, ip, transport)) {
            return sendSegments(batch, i, client, transport);
        }
        return handleDatagram(
                client,
                memory,
                ip,
                protocol,
                transport,
                batch.length(i) - header,
                batch.isChecksumPartial(i),
                /* isReassembled= */ false);
    }

    /** Collects a fragment. The egress policy judges the whole datagram, so fragments cannot hide a port from it. */
    private @Nullable DropReason handleFragment(GatewayClient client, Memory fragment) {
        Memory whole = fragments.add(fragmentScope, fragment, fragment.size(), nanoClock.getAsLong());
        if (whole == null) {
            return null;
        }
        boolean isIpv4 = IpHeader.version(whole, 0) == 4;
        int header = isIpv4 ? Ipv4Header.LENGTH : Ipv6Header.LENGTH;
        int protocol = isIpv4 ? Ipv4Header.protocol(whole, 0) : Ipv6Header.nextHeader(whole, 0);
        int bytes = whole.size() - header;
        if (bytes < UdpHeader.LENGTH) { // An ICMP header has the same length.
            return DropReason.TRANSPORT_TRUNCATED;
        }
        return isIcmp(protocol) && !isEchoRequest(whole, 0, header)
                ? DropReason.OUTSIDE_REFUSED
                : handleDatagram(client, whole, 0, protocol, header, bytes, false, /* isReassembled= */ true);
    }

    private static boolean isIcmp(int protocol) {
        return protocol == IpProtocol.ICMP || protocol == IpProtocol.ICMPV6;
    }

    private static boolean isEchoRequest(Memory memory, int ip, int offset) {
        return IcmpHeader.type(memory, offset)
                == (IpHeader.version(memory, ip) == 4 ? IcmpHeader.ECHO_REQUEST : IcmpHeader.V6_ECHO_REQUEST);
    }

    /**
     * Passes a TCP segment to the user-space TCP stack. The stack resets connections to forbidden destinations, as if
     * the port were closed.
     */
    private @Nullable DropReason handleTcp(GatewayClient client, PacketBatch batch, int i, int offset) {
        boolean isSyn = (TcpHeader.flags(batch.memory(), offset) & TcpHeader.FLAG_SYN) != 0;
        boolean isRejected = isSyn && !allows(client, batch.memory(), batch.start(i), offset);
        if (isSyn) {
            batch.setCountedLater(i);
        }
        tcp.send(batch, i, i + 1);
        return isRejected ? DropReason.OUTSIDE_REFUSED : null;
    }

    /**
     * Returns whether the egress policy allows the packet's destination address and port. TCP and UDP headers have the
     * port at the same offset.
     */
    private boolean allows(GatewayClient client, Memory memory, int ip, int offset) {
        int port = UdpHeader.destinationPort(memory, offset);
        return policy.allows(
                client.rules(), IpHeader.destinationHigh(memory, ip), IpHeader.destinationLow(memory, ip), port);
    }

    /**
     * Forwards a UDP datagram or an echo request that the egress policy allows. Anything else is answered with ICMP
     * "administratively prohibited", so that the application does not wait for a timeout.
     *
     * @param offset the offset of the transport header
     * @param bytes the length of the packet from that offset
     */
    private @Nullable DropReason handleDatagram(
            GatewayClient client,
            Memory memory,
            int ip,
            int protocol,
            int offset,
            int bytes,
            boolean isChecksumPartial,
            boolean isReassembled) {
        if (protocol == IpProtocol.UDP && allows(client, memory, ip, offset)) {
            int length = UdpHeader.datagramLength(memory, offset);
            boolean isValid = length >= UdpHeader.LENGTH
                    && length <= bytes
                    && (isChecksumPartial || hasValidChecksum(memory, ip, offset, length));
            return isValid
                    ? send(
                            client,
                            flow(memory, ip, offset),
                            memory,
                            offset + UdpHeader.LENGTH,
                            length - UdpHeader.LENGTH)
                    : DropReason.TRANSPORT_TRUNCATED;
        }
        IpAddress source = IpHeader.source(memory, ip);
        IpAddress target = IpHeader.destination(memory, ip);
        if (isIcmp(protocol) && policy.allows(client.rules(), target.high(), target.low())) {
            boolean mayFragment = isReassembled
                    || (source.isIpv4() && (Ipv4Header.fragment(memory, ip) & Ipv4Header.DONT_FRAGMENT) == 0);
            return gateway.ping(client, source, target, memory.toArray(offset, bytes), mayFragment)
                    ? null
                    : DropReason.DEVICE_FULL;
        }
        byte[] quoted = memory.toArray(offset, Math.min(Unreachable.QUOTED, bytes));
        toWorkload.accept(Unreachable.PROHIBITED.error(source, target, protocol, quoted));
        return DropReason.OUTSIDE_REFUSED;
    }

    /** Forwards the datagrams of a GSO packet. */
    private @Nullable DropReason sendSegments(PacketBatch batch, int i, GatewayClient client, int offset) {
        Memory memory = batch.memory();
        Flow flow = flow(memory, batch.start(i), offset);
        DropReason dropReason = null;
        for (int k = 0; k < batch.segments(i); k++) {
            dropReason = send(client, flow, memory, batch.body(i, k), batch.bodyLength(i, k));
        }
        return dropReason;
    }

    private Flow flow(Memory memory, int ip, int udp) {
        Flow last = lastFlow;
        if (last != null && last.matches(memory, ip, udp)) {
            return last;
        }
        Flow next = Flow.of(memory, ip, udp);
        lastFlow = next;
        return next;
    }

    private static boolean hasValidChecksum(Memory memory, int ip, int offset, int length) {
        boolean hasNoChecksum = UdpHeader.checksum(memory, offset) == 0 && IpHeader.version(memory, ip) == 4;
        return hasNoChecksum
                || InternetChecksum.isRight(InternetChecksum.pseudoHeader(memory, ip, IpProtocol.UDP, length)
                        + InternetChecksum.sum(memory, offset, length));
    }

    private @Nullable DropReason send(GatewayClient client, Flow flow, Memory memory, int offset, int bytes) {
        var data = new byte[bytes];
        memory.get(offset, data, 0, bytes);
        return gateway.send(client, flow, data) ? null : DropReason.DEVICE_FULL;
    }

    // The remaining methods delegate to the TCP stack's device.

    @Override
    public int receive(PacketBatch batch) throws IOException {
        return tcp.receive(batch);
    }

    @Override
    public boolean isReady() {
        return tcp.isReady();
    }

    @Override
    public void signalTo(Signal signal) {
        tcp.signalTo(sockets.batched(signal));
    }

    @Override
    public boolean takesSuperPackets(int protocol) {
        return tcp.takesSuperPackets(protocol);
    }

    @Override
    public boolean takesPartialChecksums() {
        return tcp.takesPartialChecksums();
    }

    @Override
    public String name() {
        return tcp.name();
    }

    @Override
    public int descriptor() {
        return NO_DESCRIPTOR;
    }

    @Override
    public void close() {
        tcp.close();
    }
}

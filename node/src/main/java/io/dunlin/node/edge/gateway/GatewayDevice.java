package io.dunlin.node.edge.gateway;

import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IcmpHeader;
import io.dunlin.vxlan.wire.InternetChecksum;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Ipv4Header;
import io.dunlin.vxlan.wire.Ipv6Header;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.TcpHeader;
import io.dunlin.vxlan.wire.UdpHeader;
import java.io.IOException;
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
    private final EgressPolicy policy;

    /**
     * Caches the most recent UDP flow, because the next datagram usually belongs to the same flow. Races between
     * workers are benign, because {@code Flow} is immutable and the cached value is checked against the datagram before
     * use.
     */
    private @Nullable Flow lastFlow;

    GatewayDevice(MemoryDevice tcp, NetworkGateway gateway, EgressPolicy policy) {
        this.tcp = tcp;
        this.gateway = gateway;
        this.policy = policy;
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
        if (client == null
                || policy.isOverlay(IpHeader.destinationHigh(memory, ip), IpHeader.destinationLow(memory, ip))) {
            return DropReason.UNKNOWN_DESTINATION;
        }
        int transport = batch.transport(i);
        boolean isIpv4 = IpHeader.version(memory, ip) == 4;
        boolean isFragment = isIpv4 && Ipv4Header.isFragment(memory, ip);
        int header = isIpv4 ? Ipv4Header.LENGTH : Ipv6Header.LENGTH;
        // This also rejects packets with IP options, which applications do not send.
        if (isFragment || transport != ip + header) {
            return DropReason.OUTSIDE_REFUSED;
        }
        return switch (batch.protocol(i)) {
            case IpProtocol.TCP -> handleTcp(batch, i, transport);
            case IpProtocol.UDP -> handleUdp(batch, i, client, transport);
            case IpProtocol.ICMP, IpProtocol.ICMPV6 -> handleIcmp(batch, i, client, transport);
            default -> reject(batch, i, transport);
        };
    }

    /**
     * Passes a TCP segment to the user-space TCP stack. The stack resets connections to forbidden destinations, as if
     * the port were closed.
     */
    private @Nullable DropReason handleTcp(PacketBatch batch, int i, int offset) {
        boolean isSyn = (TcpHeader.flags(batch.memory(), offset) & TcpHeader.FLAG_SYN) != 0;
        boolean isRejected = isSyn && !allows(batch, i, offset);
        tcp.send(batch, i, i + 1);
        return isRejected ? DropReason.OUTSIDE_REFUSED : null;
    }

    /**
     * Returns whether the egress policy allows the packet's destination address and port. TCP and UDP headers have the
     * port at the same offset.
     */
    private boolean allows(PacketBatch batch, int i, int offset) {
        Memory memory = batch.memory();
        int ip = batch.start(i);
        int port = UdpHeader.destinationPort(memory, offset);
        return policy.allows(IpHeader.destinationHigh(memory, ip), IpHeader.destinationLow(memory, ip), port);
    }

    private @Nullable DropReason handleUdp(PacketBatch batch, int i, GatewayClient client, int offset) {
        if (!allows(batch, i, offset)) {
            return reject(batch, i, offset);
        }
        Memory memory = batch.memory();
        Flow flow = flow(memory, batch.start(i), offset);
        if (!batch.isCut(i)) {
            int length = UdpHeader.datagramLength(memory, offset);
            return isValidDatagram(batch, i, offset, length)
                    ? send(client, flow, memory, offset + UdpHeader.LENGTH, length - UdpHeader.LENGTH)
                    : DropReason.TRANSPORT_TRUNCATED;
        }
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

    private static boolean isValidDatagram(PacketBatch batch, int i, int offset, int length) {
        Memory memory = batch.memory();
        int ip = batch.start(i);
        if (length < UdpHeader.LENGTH || length > ip + batch.length(i) - offset) {
            return false;
        }
        boolean hasNoChecksum = UdpHeader.checksum(memory, offset) == 0 && IpHeader.version(memory, ip) == 4;
        return hasNoChecksum
                || batch.isChecksumPartial(i)
                || InternetChecksum.isRight(InternetChecksum.pseudoHeader(memory, ip, IpProtocol.UDP, length)
                        + InternetChecksum.sum(memory, offset, length));
    }

    private @Nullable DropReason send(GatewayClient client, Flow flow, Memory memory, int offset, int bytes) {
        var data = new byte[bytes];
        memory.get(offset, data, 0, bytes);
        return gateway.send(client, flow, data) ? null : DropReason.DEVICE_FULL;
    }

    /**
     * Handles an ICMP message. Echo requests are forwarded. ICMP errors refer to segments that the TCP stack has sent,
     * so they are passed to that stack.
     */
    private @Nullable DropReason handleIcmp(PacketBatch batch, int i, GatewayClient client, int offset) {
        Memory memory = batch.memory();
        int ip = batch.start(i);
        int type = IcmpHeader.type(memory, offset);
        if (type != (IpHeader.version(memory, ip) == 4 ? IcmpHeader.ECHO_REQUEST : IcmpHeader.V6_ECHO_REQUEST)) {
            tcp.send(batch, i, i + 1);
            return null;
        }
        if (!policy.allows(IpHeader.destinationHigh(memory, ip), IpHeader.destinationLow(memory, ip))) {
            return reject(batch, i, offset);
        }
        var request = new byte[ip + batch.length(i) - offset];
        memory.get(offset, request, 0, request.length);
        return gateway.ping(client, IpHeader.source(memory, ip), IpHeader.destination(memory, ip), request)
                ? null
                : DropReason.DEVICE_FULL;
    }

    /**
     * Drops the packet and replies with ICMP "administratively prohibited", so that the application does not wait for a
     * timeout.
     */
    private DropReason reject(PacketBatch batch, int i, int offset) {
        Memory memory = batch.memory();
        int ip = batch.start(i);
        var quoted = new byte[Math.min(Unreachable.QUOTED, ip + batch.length(i) - offset)];
        memory.get(offset, quoted, 0, quoted.length);
        gateway.sendToWorkload(Unreachable.PROHIBITED.error(
                IpHeader.source(memory, ip), IpHeader.destination(memory, ip), batch.protocol(i), quoted));
        return DropReason.OUTSIDE_REFUSED;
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
        tcp.signalTo(signal);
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

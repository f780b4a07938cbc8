package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A user-space UDP stack (RFC 768). It delivers datagrams to open ports, and responds with ICMP port unreachable for
 * closed ports. It can also send and receive {@linkplain #enableMulticast multicast and broadcast}. Neither the stack
 * nor the objects that it returns are thread-safe.
 */
public final class UdpStack extends Flows {
    private static final int HOP_LIMIT = 64;

    /** The maximum length of an ICMP error, in bytes (RFC 1812 section 4.3.2.3). */
    private static final int MAX_ICMP_ERROR = 576;

    private static final int MAX_ICMP_ERRORS_PER_SECOND = 100;

    /** The maximum value of the IP and UDP length fields. */
    private static final int MAX_LENGTH = 65_535;

    private static final int MAX_PORT = 65_535;

    private final RandomGenerator random;
    private final PacketSink sink;
    private final Memory packet;
    private final UdpPaths paths;
    private final UdpPortTable ports = new UdpPortTable();
    private int lowestBound = Integer.MAX_VALUE;
    private final RateLimit icmpErrorLimit = new RateLimit(MAX_ICMP_ERRORS_PER_SECOND);
    private GroupAddresses groups = GroupAddresses.NONE;

    /** Receives the packets to a group that are meant only for this stack's own ports. */
    private PacketSink loopback = (_, _) -> {};

    /** Receives the packets to a group that are meant for both the link and this stack's own ports. */
    private final PacketSink linkAndLoopback = this::sendAndLoopBack;

    /**
     * Creates a UDP stack.
     *
     * @param addresses the stack's local addresses
     * @param mtu the maximum packet size in bytes; longer datagrams are fragmented
     * @param random a source of unpredictable numbers
     * @param sink receives the outgoing packets
     */
    public UdpStack(List<IpAddress> addresses, int mtu, RandomGenerator random, PacketSink sink) {
        super(addresses, random);
        this.random = random;
        this.sink = sink;
        this.packet = Memory.of(new byte[Math.max(mtu, MAX_ICMP_ERROR)]);
        this.paths = new UdpPaths(mtu, random);
    }

    /**
     * Enables multicast and broadcast (RFC 1112, RFC 919). A datagram to a group is delivered to every port with its
     * number that is a {@linkplain UdpPort#setMulticast member}, and a broadcast to every port with its number.
     *
     * @param loopback receives the packets that this stack's own ports must get too, and passes them to {@link #take}
     *     after the send has returned
     */
    public void enableMulticast(GroupAddresses groups, PacketSink loopback) {
        this.groups = groups;
        this.loopback = loopback;
    }

    GroupAddresses groups() {
        return groups;
    }

    /**
     * Binds a port.
     *
     * @param address the local address, or null for all addresses
     * @param port the local port, or 0 for any free port
     * @param changed called when a datagram arrives and when the port is closed
     * @return the port, or null if it is in use
     */
    public @Nullable UdpPort open(@Nullable IpAddress address, int port, Runnable changed) {
        return port > 0 && port <= MAX_PORT && isBound(port) ? null : bind(address, port, false, changed);
    }

    /**
     * Binds a port like {@link #open}, but with the rules of Linux: ports can have the same number if their addresses
     * differ, or if all of them are shared.
     *
     * @param address the local address, 0.0.0.0 for all IPv4 addresses, or null for all addresses
     * @param isShared the value of SO_REUSEADDR
     * @return the port, or null if it is in use
     */
    public @Nullable UdpPort bind(@Nullable IpAddress address, int port, boolean isShared, Runnable changed) {
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("UDP port " + port + " is out of range: expected 0 to " + MAX_PORT);
        }
        int number = port == 0 ? freePort() : port;
        var bound = new UdpPort(this, address, number, isShared, changed);
        if (number == 0 || !ports.add(bound)) {
            return null;
        }
        lowestBound = Math.min(lowestBound, number);
        return bound;
    }

    /** Returns a random free ephemeral port (RFC 6056), or 0 if there is none. */
    private int freePort() {
        int first = random.nextInt(EphemeralPorts.COUNT);
        for (int i = 0; i < EphemeralPorts.COUNT; i++) {
            int number = EphemeralPorts.FIRST + (first + i) % EphemeralPorts.COUNT;
            if (!isBound(number)) {
                return number;
            }
        }
        return 0;
    }

    /** Returns whether a port with this number is bound to the address, or to a wildcard that includes it. */
    public boolean isBound(IpAddress address, int number) {
        for (UdpPort port = ports.newest(number); port != null; port = port.older) {
            if (port.isAt(address.high(), address.low())) {
                return true;
            }
        }
        return false;
    }

    /** Returns the local addresses of the ports that are not connected. The wildcard for both IP versions is {@code ::}. */
    public List<InetSocketAddress> listeners() {
        return ports.all().stream()
                .filter(port -> !port.isConnected())
                .map(UdpPort::boundAddress)
                .toList();
    }

    void remove(UdpPort port) {
        ports.remove(port);
    }

    /** Returns the maximum UDP payload that can be sent to an address without IP fragmentation, in bytes. */
    public int longest(IpAddress to) {
        return paths.to(to).mtu() - IpHeader.length(to) - UdpHeader.LENGTH;
    }

    /**
     * Returns the maximum UDP payload that can be sent to an address with IP fragmentation: 65,507 bytes over IPv4, and
     * 65,527 over IPv6.
     */
    public static int maxDatagram(IpAddress to) {
        return MAX_LENGTH - UdpHeader.LENGTH - (to.isIpv4() ? IpHeader.length(to) : 0);
    }

    @Override
    boolean isBound(int port) {
        return ports.newest(port) != null;
    }

    @Override
    boolean send(FourTuple tuple, ByteBuffer data) {
        return send(tuple.local(), tuple.localPort(), tuple.remote(), tuple.remotePort(), data, HOP_LIMIT, sink);
    }

    boolean send(IpAddress from, int port, IpAddress to, int toPort, ByteBuffer data, MulticastSettings settings) {
        if (!groups.contains(to)) {
            return send(from, port, to, toPort, data, HOP_LIMIT, sink);
        }
        // As on Linux, the multicast options do not apply to a broadcast.
        boolean isBroadcast = groups.isBroadcast(to);
        int hopLimit = isBroadcast ? HOP_LIMIT : settings.timeToLive();
        boolean leaves = hopLimit > 0 && !GroupAddresses.isInterfaceLocal(to);
        boolean loopsBack = (isBroadcast || settings.loopsBack()) && isBound(toPort);
        if (!leaves && !loopsBack) {
            return data.remaining() <= maxDatagram(to);
        }
        return send(from, port, to, toPort, data, hopLimit, !leaves ? loopback : loopsBack ? linkAndLoopback : sink);
    }

    private void sendAndLoopBack(Memory outgoing, int bytes) {
        loopback.send(outgoing, bytes);
        sink.send(outgoing, bytes);
    }

    private boolean send(
            IpAddress from, int port, IpAddress to, int toPort, ByteBuffer data, int hopLimit, PacketSink output) {
        int length = data.remaining();
        if (length <= longest(to)) {
            output.send(packet, write(packet, from, port, to, toPort, data, hopLimit));
            return true;
        }
        if (length > maxDatagram(to)) {
            return false;
        }
        int header = IpHeader.length(to);
        var whole = new byte[header + UdpHeader.LENGTH + length];
        int end = write(Memory.of(whole), from, port, to, toPort, data, hopLimit);
        paths.to(to)
                .fragmenter()
                .cut(from, to, IpProtocol.UDP, ByteBuffer.wrap(whole, header, end - header), fragment -> {
                    packet.put(0, fragment, fragment.remaining());
                    output.send(packet, fragment.remaining());
                });
        return true;
    }

    /** Writes a datagram as one IP packet, and returns the packet's length. */
    private static int write(
            Memory into, IpAddress from, int port, IpAddress to, int toPort, ByteBuffer data, int hopLimit) {
        int length = UdpHeader.LENGTH + data.remaining();
        int at = IpHeader.write(into, 0, length, hopLimit, IpProtocol.UDP, from, to);
        UdpHeader.writeUnsummed(into, at, port, toPort, length);
        into.put(at + UdpHeader.LENGTH, data, data.remaining());
        into.u16(
                at + UdpHeader.CHECKSUM,
                InternetChecksum.partial(InternetChecksum.pseudoHeader(into, 0, IpProtocol.UDP, length)));
        InternetChecksum.complete(into, at, at + UdpHeader.CHECKSUM, at + length);
        return at + length;
    }

    /** Processes a received packet. A packet that is corrupt or addressed to another host is ignored. */
    public void take(Memory arrived, int bytes, long nowNanos) {
        paths.expire(nowNanos);
        int at = Transport.headerOffset(arrived, bytes);
        int protocol = at == 0 ? 0 : Transport.protocol(arrived, 0);
        if (protocol == IpProtocol.UDP) {
            onDatagram(arrived, at, bytes, nowNanos);
        } else if (protocol == IpProtocol.ICMP || protocol == IpProtocol.ICMPV6) {
            onIcmpError(IcmpError.read(arrived, at, bytes), nowNanos);
        }
    }

    private void onDatagram(Memory arrived, int at, int bytes, long nowNanos) {
        if (!UdpHeader.checkLength(bytes - at) || !isValid(arrived, at, bytes)) {
            return;
        }
        int sourcePort = UdpHeader.sourcePort(arrived, at);
        int destinationPort = UdpHeader.destinationPort(arrived, at);
        int length = UdpHeader.datagramLength(arrived, at) - UdpHeader.LENGTH;
        if (take(arrived, sourcePort, destinationPort, at + UdpHeader.LENGTH, length)) {
            return;
        }
        long localHigh = IpHeader.destinationHigh(arrived, 0);
        long localLow = IpHeader.destinationLow(arrived, 0);
        long remoteHigh = IpHeader.sourceHigh(arrived, 0);
        long remoteLow = IpHeader.sourceLow(arrived, 0);
        if (!isOwn(localHigh, localLow, remoteHigh, remoteLow)) {
            if (groups.contains(localHigh, localLow)) {
                // No ICMP error may answer a multicast or broadcast (RFC 1122 section 3.2.2).
                for (UdpPort port = ports.newest(destinationPort); port != null; port = port.older) {
                    if (port.acceptsCopy(localHigh, localLow, remoteHigh, remoteLow, sourcePort)) {
                        port.enqueue(arrived, sourcePort, at + UdpHeader.LENGTH, length);
                    }
                }
            }
            return;
        }
        UdpPort port = ports.find(localHigh, localLow, destinationPort, remoteHigh, remoteLow, sourcePort);
        if (port == null) {
            sendPortUnreachable(arrived, bytes, nowNanos);
        } else {
            port.enqueue(arrived, sourcePort, at + UdpHeader.LENGTH, length);
        }
    }

    private boolean isOwn(long localHigh, long localLow, long remoteHigh, long remoteLow) {
        for (int i = 0; i < addresses.size(); i++) {
            if (addresses.get(i).high() == localHigh && addresses.get(i).low() == localLow) {
                return true;
            }
        }
        return isLoopback(localHigh, localLow) && isLoopback(remoteHigh, remoteLow);
    }

    private static boolean isLoopback(long high, long low) {
        return high == 0 && (low == Loopback.IPV4.low() || low == Loopback.IPV6.low());
    }

    private static boolean isValid(Memory arrived, int at, int bytes) {
        int length = UdpHeader.datagramLength(arrived, at);
        if (length < UdpHeader.LENGTH || length > bytes - at) {
            return false;
        }
        boolean hasNoChecksum = UdpHeader.checksum(arrived, at) == 0 && IpHeader.version(arrived, 0) == 4;
        return hasNoChecksum
                || InternetChecksum.isRight(InternetChecksum.pseudoHeader(arrived, 0, IpProtocol.UDP, length)
                        + InternetChecksum.sum(arrived, at, length));
    }

    /**
     * Sends an ICMP port unreachable error (RFC 1122 section 4.1.3.1), subject to a rate limit (RFC 4443 section 2.4).
     */
    private void sendPortUnreachable(Memory arrived, int bytes, long nowNanos) {
        IpAddress local = IpHeader.destination(arrived, 0);
        IpAddress sender = IpHeader.source(arrived, 0);
        if (!icmpErrorLimit.allows(nowNanos) || sender.toInetAddress().isMulticastAddress()) {
            return;
        }
        boolean isIpv4 = local.isIpv4();
        int quoted = Math.min(bytes, MAX_ICMP_ERROR - IpHeader.length(local) - IcmpHeader.LENGTH);
        int length = IcmpHeader.LENGTH + quoted;
        int at = IpHeader.write(
                packet, 0, length, HOP_LIMIT, isIpv4 ? IpProtocol.ICMP : IpProtocol.ICMPV6, local, sender);
        if (isIpv4) {
            IcmpHeader.write(packet, at, IcmpHeader.UNREACHABLE, IcmpHeader.PORT_UNREACHABLE, 0);
        } else {
            IcmpHeader.write(packet, at, IcmpHeader.V6_UNREACHABLE, IcmpHeader.V6_PORT_UNREACHABLE, 0);
        }
        arrived.copyTo(packet, 0, at + IcmpHeader.LENGTH, quoted);
        if (isIpv4) {
            IcmpHeader.completeIpv4(packet, at, length);
        } else {
            IcmpHeader.completeIpv6(packet, 0, at, length);
        }
        sink.send(packet, at + length);
    }

    private void onIcmpError(@Nullable IcmpError error, long nowNanos) {
        if (error == null) {
            return;
        }
        if (error.reason() == null) {
            paths.learn(error.tuple().remote(), error.mtu(), nowNanos);
        } else if (error.protocol() == IpProtocol.UDP
                && (error.reason() == TcpFailure.REFUSED || error.isProhibited())) {
            FourTuple tuple = error.tuple();
            UdpFlow flow = flow(tuple);
            if (flow != null) {
                flow.onPortUnreachable();
                return;
            }
            IpAddress local = tuple.local();
            IpAddress remote = tuple.remote();
            UdpPort port = ports.find(
                    local.high(), local.low(), tuple.localPort(), remote.high(), remote.low(), tuple.remotePort());
            if (port != null && isOwn(local.high(), local.low(), remote.high(), remote.low())) {
                port.onPortUnreachable();
            }
        }
    }

    /** Closes all ports and flows. */
    public void closeAll() {
        closeFlows();
        ports.all().forEach(UdpPort::close);
    }

    /** Returns whether a port with a lower number than the given one has ever been bound. */
    public boolean hasBoundPortBelow(int number) {
        return lowestBound < number;
    }

    @Override
    public void renumber(IpAddress from, IpAddress to) {
        super.renumber(from, to);
        ports.all().forEach(port -> port.renumber(from, to));
    }
}

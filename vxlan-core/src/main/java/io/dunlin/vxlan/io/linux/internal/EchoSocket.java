package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.LinuxException.check;
import static io.dunlin.vxlan.io.linux.internal.SocketCalls.MSG_DONTWAIT;
import static io.dunlin.vxlan.io.linux.internal.SocketCalls.SOCK_CLOEXEC;

import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import java.lang.foreign.Arena;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges ICMP echo messages with one host, without blocking. It uses a ping socket if the process's group is in
 * net.ipv4.ping_group_range (icmp(7)), and otherwise a raw socket, which needs CAP_NET_RAW. Not thread-safe.
 *
 * @since 0.7.0
 */
public final class EchoSocket implements Pollable, AutoCloseable {
    private static final int MAX_PACKET = 65_535;

    /** A raw socket also receives the host's other ICMP messages. A call skips at most this many. */
    private static final int MAX_SKIPPED = 64;

    /** The buffer is per thread, because a host may have thousands of these sockets. */
    private static final ThreadLocal<Memory> BUFFER = ThreadLocal.withInitial(() -> Memory.allocate(MAX_PACKET));

    private final CallState state = new CallState();
    private final IpAddress host;
    private final int identifier;
    private final boolean isRaw;
    private volatile int socket;

    private EchoSocket(IpAddress host, int identifier) throws LinuxException {
        this.host = host;
        this.identifier = identifier & 0xffff;
        int family = Sockaddr.family(host);
        int protocol = host.isIpv4() ? IpProtocol.ICMP : IpProtocol.ICMPV6;
        int opened = SocketCalls.socket(state, family, SocketCalls.SOCK_DGRAM | SOCK_CLOEXEC, protocol);
        this.isRaw = opened == -Errno.EACCES;
        if (isRaw) {
            int raw = SocketCalls.socket(state, family, SocketCalls.SOCK_RAW | SOCK_CLOEXEC, protocol);
            opened = raw == -Errno.EPERM ? opened : raw;
        }
        this.socket = check(opened, "socket", toString());
    }

    /**
     * Opens a socket in the calling thread's network namespace.
     *
     * @param identifier a random number, by which a raw socket tells its replies from those of other programs
     * @throws LinuxException if neither kind of socket is permitted (EACCES), or there is no route to the host
     */
    public static EchoSocket open(IpAddress host, int identifier) throws LinuxException {
        var opened = new EchoSocket(host, identifier);
        boolean isConnected = false;
        try (var arena = Arena.ofConfined()) {
            int family = Sockaddr.family(host);
            var name = Memory.of(arena.allocate(Sockaddr.MAX_SIZE, Long.BYTES));
            Sockaddr.put(name, 0, family, 0);
            Sockaddr.putAddress(name, 0, family, host.high(), host.low());
            int result = SocketCalls.connect(opened.state, opened.socket, name.segment(), Sockaddr.length(family));
            check(result, "connect", opened.toString());
            isConnected = true;
            return opened;
        } finally {
            if (!isConnected) {
                opened.close();
            }
        }
    }

    /**
     * Sends an echo request, or drops it if the socket's buffer is full. Its identifier is replaced.
     *
     * @param request the request, starting with its ICMP header
     */
    public void send(byte[] request) throws LinuxException {
        Memory message = BUFFER.get();
        message.put(0, request);
        int rest = identifier << Short.SIZE | message.i32(IcmpHeader.REST) & 0xffff;
        // The header is rewritten, so that a raw socket sends nothing but echo requests.
        IcmpHeader.write(message, 0, host.isIpv4() ? IcmpHeader.ECHO_REQUEST : IcmpHeader.V6_ECHO_REQUEST, 0, rest);
        if (host.isIpv4()) { // For IPv6, the kernel computes the checksum.
            IcmpHeader.completeIpv4(message, 0, request.length);
        }
        int sent = SocketCalls.send(state, socket, message.address(), request.length, MSG_DONTWAIT);
        if (sent != -Errno.EAGAIN) {
            check(sent, "send", toString());
        }
    }

    /**
     * Returns the next reply, starting with its ICMP header, or null if none has arrived.
     *
     * @throws LinuxException if an ICMP error has arrived
     */
    public byte @Nullable [] receive() throws LinuxException {
        Memory message = BUFFER.get();
        for (int i = 0; i < MAX_SKIPPED; i++) {
            int received = SocketCalls.recv(state, socket, message.address(), MAX_PACKET, MSG_DONTWAIT);
            if (received == -Errno.EAGAIN) {
                return null;
            }
            int end = check(received, "recv", toString());
            int icmp = isRaw && host.isIpv4() ? Ipv4Header.headerLength(message, 0) : 0;
            if (end - icmp >= IcmpHeader.LENGTH && (!isRaw || isOwnReply(message, icmp, end))) {
                return message.toArray(icmp, end - icmp);
            }
        }
        return null;
    }

    private boolean isOwnReply(Memory message, int icmp, int end) {
        return IcmpHeader.type(message, icmp) == (host.isIpv4() ? IcmpHeader.ECHO_REPLY : IcmpHeader.V6_ECHO_REPLY)
                && IcmpHeader.identifier(message, icmp) == identifier
                && (!host.isIpv4() || IcmpHeader.isChecksumRightIpv4(message, icmp, end - icmp));
    }

    @Override
    public int descriptor() {
        return socket;
    }

    @Override
    public boolean isReady() {
        return false;
    }

    /** Does nothing, because readiness is reported through the descriptor. */
    @Override
    public void signalTo(Signal signal) {}

    /** Closes the socket. Thread-safe and idempotent. */
    @Override
    public synchronized void close() {
        if (socket != NO_DESCRIPTOR) {
            FileCalls.close(socket);
            socket = NO_DESCRIPTOR;
        }
    }

    @Override
    public String toString() {
        return "ping " + host;
    }
}

package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.LinuxException.check;
import static io.dunlin.vxlan.io.linux.internal.SocketCalls.*;

import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.IntConsumer;

/** Opens the kernel UDP sockets of a {@link LinuxUdpSocket} and sets the options required for the outer header. */
public final class UdpDescriptors {
    /**
     * The requested buffer size in each direction: about 10 ms of traffic at 10 Gbit/s. The kernel may cap it at
     * {@code net.core.[rw]mem_max}.
     */
    private static final int BUFFER = 16 << 20;

    /**
     * The TTL or hop limit of the outer IP header. The value is the default recommended by RFC 1700, and overrides
     * {@code net.ipv4.ip_default_ttl}.
     */
    public static final int OUTER_TTL = 64;

    /** A placeholder port for connect(2). Nothing is sent to it. */
    private static final int DISCARD_PORT = 9;

    private UdpDescriptors() {}

    /**
     * Opens a socket that receives on the data-path port.
     *
     * @param reusePort whether to bind to a port that another socket {@linkplain #share shares}; if false, a port in use
     *     is an error
     */
    public static int openReceiving(CallState state, IpAddress address, int port, boolean reusePort)
            throws LinuxException {
        return open(state, address, port, reusePort, socket -> configureReceiving(state, socket, address));
    }

    private static void configureReceiving(CallState state, int socket, IpAddress address) {
        enlargeBuffer(state, socket, SO_RCVBUFFORCE, SO_RCVBUF);
        enlargeBuffer(state, socket, SO_SNDBUFFORCE, SO_SNDBUF);
        if (address.isIpv4()) {
            setsockopt(state, socket, IPPROTO_IP, IP_RECVTOS, 1);
        } else {
            setsockopt(state, socket, IPPROTO_IPV6, IPV6_RECVTCLASS, 1);
            // RFC 7348 section 5 requires accepting VXLAN datagrams without a UDP checksum. Over IPv6 that is
            // opt-in (RFC 6935). Kernels before 3.16 lack the option and drop such datagrams.
            setsockopt(state, socket, IPPROTO_UDP, UDP_NO_CHECK6_RX, 1);
        }
    }

    /**
     * Opens a send-only socket bound to the first free port from {@code ports}. Its receive buffer is minimal because
     * it is never read.
     *
     * <p>Without IP_RECVERR, the kernel reports success for a datagram that a full interface queue dropped
     * ({@code udp_send_skb} in net/ipv4/udp.c). With it, an ICMP error for an earlier datagram also makes the next call
     * fail once; {@link LibcFunction#callOnHotPath} then retries.
     */
    static int openSending(CallState state, IpAddress address, SourcePorts ports) throws LinuxException {
        return openOnFreePort(state, address, ports);
    }

    private static void configureSending(CallState state, int socket, IpAddress address) {
        enlargeBuffer(state, socket, SO_SNDBUFFORCE, SO_SNDBUF);
        if (address.isIpv4()) {
            setsockopt(state, socket, IPPROTO_IP, IP_RECVERR, 1);
        } else {
            setsockopt(state, socket, IPPROTO_IPV6, IPV6_RECVERR, 1);
        }
        // The kernel rounds this size up to its minimum receive buffer size, which holds one or two packets.
        setsockopt(state, socket, SOL_SOCKET, SO_RCVBUF, 0);
    }

    /** Enables coalescing of received datagrams (UDP_GRO), and returns false if the kernel does not support it. */
    public static boolean enableGro(CallState state, int socket) {
        return setsockopt(state, socket, IPPROTO_UDP, UDP_GRO, 1) == 0;
    }

    /** Returns whether the kernel supports UDP_SEGMENT. The option is read, because gVisor accepts setting it, but lacks it. */
    public static boolean supportsGso(CallState state, int socket) {
        return getsockopt(state, socket, IPPROTO_UDP, UDP_SEGMENT) >= 0;
    }

    /**
     * Sets DF, so that datagrams are not fragmented and then lost silently (RFC 7348 section 4.3). Instead, a router
     * reports the first oversized datagram, and the kernel rejects later ones with EMSGSIZE.
     *
     * @return false if the kernel lacks the option, as gVisor may
     */
    public static boolean forbidFragments(CallState state, int socket, int family) {
        return family == AF_INET
                ? setsockopt(state, socket, IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DO) == 0
                : setsockopt(state, socket, IPPROTO_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_DO) == 0;
    }

    /** Sets the TTL or hop limit of the datagrams that the socket sends, and returns whether that succeeded. */
    public static boolean setTtl(CallState state, int socket, int family, int ttl) {
        return family == AF_INET
                ? setsockopt(state, socket, IPPROTO_IP, IP_TTL, ttl) == 0
                : setsockopt(state, socket, IPPROTO_IPV6, IPV6_UNICAST_HOPS, ttl) == 0;
    }

    /** Returns the address and port to which the socket is bound. */
    public static InetSocketAddress localAddress(CallState state, int socket, IpAddress address) throws LinuxException {
        try (var arena = Arena.ofConfined()) {
            var name = Memory.of(arena.allocate(Sockaddr.MAX_SIZE, 8));
            check(getsockname(state, socket, name.segment()), "getsockname", address.toString());
            return new InetSocketAddress(address.toInetAddress(), Sockaddr.port(name, 0));
        }
    }

    /**
     * Returns the path MTU to a host: the route's MTU, or a lower value reported by a router (ip(7), IP_MTU). The query
     * needs a connected socket.
     */
    public static int pathMtu(CallState state, IpAddress from, IpAddress to) throws LinuxException {
        int socket = open(state, from, 0, false, _ -> {});
        try (var arena = Arena.ofConfined()) {
            int family = Sockaddr.family(to);
            var name = Memory.of(arena.allocate(Sockaddr.MAX_SIZE, 8));
            Sockaddr.put(name, 0, family, DISCARD_PORT);
            Sockaddr.putAddress(name, 0, family, to.high(), to.low());
            check(connect(state, socket, name.segment(), Sockaddr.length(family)), "connect", to.toString());
            int mtu = family == AF_INET
                    ? getsockopt(state, socket, IPPROTO_IP, IP_MTU)
                    : getsockopt(state, socket, IPPROTO_IPV6, IPV6_MTU);
            return check(mtu, "getsockopt", to.toString());
        } finally {
            FileCalls.close(socket);
        }
    }

    /**
     * Enables SO_REUSEPORT, which lets other sockets of the same user bind to this socket's port. Datagrams are
     * distributed by a hash of addresses and ports. Call this only after binding the first socket; otherwise bind(2)
     * would not detect that another program is using the port.
     */
    public static void share(CallState state, int socket, String text) throws LinuxException {
        set(state, socket, SOL_SOCKET, SO_REUSEPORT, 1, text);
    }

    private static int openOnFreePort(CallState state, IpAddress address, SourcePorts ports) throws LinuxException {
        while (true) {
            int port = ports.next();
            try {
                return open(state, address, port, false, socket -> configureSending(state, socket, address));
            } catch (LinuxException e) {
                if (port == 0 || e.errno() != Errno.EADDRINUSE) {
                    throw e;
                }
            }
        }
    }

    private static int open(CallState state, IpAddress address, int port, boolean reusePort, IntConsumer configure)
            throws LinuxException {
        var text = Sockaddr.text(new InetSocketAddress(address.toInetAddress(), port));
        int family = Sockaddr.family(address);
        int socket = check(socket(state, family, SOCK_DGRAM | SOCK_CLOEXEC, IPPROTO_UDP), "socket", text);
        try (var arena = Arena.ofConfined()) {
            var _ = forbidFragments(state, socket, family); // LinuxUdpSocket.kind() reports a failure.
            if (family == AF_INET) {
                set(state, socket, IPPROTO_IP, IP_TTL, OUTER_TTL, text);
            } else {
                set(state, socket, IPPROTO_IPV6, IPV6_V6ONLY, 1, text);
                set(state, socket, IPPROTO_IPV6, IPV6_UNICAST_HOPS, OUTER_TTL, text);
            }
            if (reusePort) {
                share(state, socket, text);
            }
            var name = Memory.of(arena.allocate(Sockaddr.MAX_SIZE, 8));
            Sockaddr.put(name, 0, family, port);
            Sockaddr.putAddress(name, 0, family, address.high(), address.low());
            check(bind(state, socket, name.segment(), Sockaddr.length(family)), "bind", text);
            configure.accept(socket);
            return socket;
        } catch (Throwable t) { // No descriptor may leak.
            FileCalls.close(socket);
            throw t;
        }
    }

    private static void set(CallState state, int socket, int level, int option, int value, String text)
            throws LinuxException {
        check(setsockopt(state, socket, level, option, value), "setsockopt", text);
    }

    /**
     * Enlarges a socket buffer on a best-effort basis. A smaller buffer only causes earlier packet loss, which is
     * counted.
     */
    public static void enlargeBuffer(CallState state, int socket, int force, int plain) {
        if (setsockopt(state, socket, SOL_SOCKET, force, BUFFER) < 0) {
            setsockopt(state, socket, SOL_SOCKET, plain, BUFFER);
        }
    }

    /** Checks that peers can send to the address. */
    public static void requireUsable(IpAddress address) {
        InetAddress inet = address.toInetAddress();
        if (inet.isAnyLocalAddress()) {
            throw new IllegalArgumentException("data-path address " + address
                    + " is the wildcard address: specify the address that peers send to");
        }
        if (inet.isMulticastAddress()) {
            throw new IllegalArgumentException(
                    "data-path address " + address + " is multicast: specify a unicast address of this host");
        }
        if (!address.isIpv4() && inet.isLinkLocalAddress()) {
            throw new IllegalArgumentException(
                    "data-path address " + address + " is link-local: specify a routable address");
        }
    }

    /**
     * Returns whether a receive error is transient. This covers an empty queue, a memory shortage, and a pending ICMP
     * error for an earlier datagram. The failed call has already cleared such an ICMP error.
     */
    public static boolean isTransient(int errno) {
        return switch (errno) {
            case Errno.EAGAIN,
                    Errno.ENOMEM,
                    Errno.ENOBUFS,
                    Errno.ECONNREFUSED,
                    Errno.EHOSTUNREACH,
                    Errno.ENETUNREACH,
                    Errno.EMSGSIZE -> true;
            default -> false;
        };
    }
}

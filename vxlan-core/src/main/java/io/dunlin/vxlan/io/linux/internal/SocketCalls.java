package io.dunlin.vxlan.io.linux.internal;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** Socket system calls. The constants are from asm-generic, which x86-64 and aarch64 share. */
public final class SocketCalls {
    public static final int AF_UNIX = 1;
    public static final int AF_INET = 2;
    public static final int AF_INET6 = 10;
    public static final int AF_NETLINK = 16;

    public static final int SOCK_DGRAM = 2;
    public static final int SOCK_RAW = 3;
    public static final int SOCK_NONBLOCK = 0x800;
    public static final int SOCK_CLOEXEC = 0x8_0000;

    public static final int SOL_SOCKET = 1;
    public static final int SO_TYPE = 3;
    public static final int SO_SNDBUF = 7;
    public static final int SO_RCVBUF = 8;
    public static final int SO_REUSEPORT = 15;
    public static final int SO_SNDBUFFORCE = 32;
    public static final int SO_RCVBUFFORCE = 33;
    public static final int SO_RCVTIMEO = 20;
    public static final int SO_ATTACH_FILTER = 26;

    public static final int IPPROTO_IP = 0;
    public static final int IP_TOS = 1;
    public static final int IP_TTL = 2;
    public static final int IP_MTU_DISCOVER = 10;
    public static final int IP_PMTUDISC_DO = 2;
    public static final int IP_RECVERR = 11;
    public static final int IP_RECVTOS = 13;
    public static final int IP_MTU = 14;

    public static final int IPPROTO_UDP = 17;
    public static final int UDP_NO_CHECK6_RX = 102;
    public static final int UDP_SEGMENT = 103;
    public static final int UDP_GRO = 104;

    public static final int IPPROTO_IPV6 = 41;
    public static final int IPV6_UNICAST_HOPS = 16;
    public static final int IPV6_MTU_DISCOVER = 23;
    public static final int IPV6_PMTUDISC_DO = 2;
    public static final int IPV6_MTU = 24;
    public static final int IPV6_RECVERR = 25;
    public static final int IPV6_V6ONLY = 26;
    public static final int IPV6_RECVTCLASS = 66;
    public static final int IPV6_TCLASS = 67;

    public static final int SOL_NETLINK = 270;
    public static final int NETLINK_CAP_ACK = 10;
    public static final int NETLINK_EXT_ACK = 11;

    public static final int MSG_TRUNC = 0x20;
    public static final int MSG_DONTWAIT = 0x40;

    private static final LibcFunction SOCKET = LibcFunction.named("socket");
    private static final LibcFunction SOCKETPAIR = LibcFunction.named("socketpair");
    private static final LibcFunction BIND = LibcFunction.named("bind");
    private static final LibcFunction GETSOCKNAME = LibcFunction.named("getsockname");
    private static final LibcFunction CONNECT = LibcFunction.named("connect");
    private static final LibcFunction GETSOCKOPT = LibcFunction.named("getsockopt");
    private static final LibcFunction SETSOCKOPT = LibcFunction.named("setsockopt");
    private static final LibcFunction SEND = LibcFunction.named("send");
    private static final LibcFunction RECV = LibcFunction.named("recv");

    /** The number of the system call, or 0 if it is not known. On 64-bit machines, musl's function is a loop of single calls. */
    private static final long SYS_SENDMMSG = switch (System.getProperty("os.arch", "")) {
        case "amd64" -> 307;
        case "aarch64" -> 269;
        default -> 0;
    };

    private static final LibcFunction SENDMMSG = LibcFunction.named(SYS_SENDMMSG == 0 ? "sendmmsg" : "syscall");
    private static final LibcFunction RECVMMSG = LibcFunction.named("recvmmsg");

    private static final long NO_TIMEOUT = 0;

    private SocketCalls() {}

    public static int socket(CallState state, int family, int type, int protocol) {
        return SOCKET.call(state, family, type, protocol);
    }

    /** Fills {@code pair} with two sockets that are connected to each other. */
    public static int socketpair(CallState state, int family, int type, int[] pair) {
        try (var arena = Arena.ofConfined()) {
            var sockets = arena.allocate(2 * Integer.BYTES, Integer.BYTES);
            int result = SOCKETPAIR.call(state, family, type, 0, sockets.address(), 0);
            MemorySegment.copy(sockets, JAVA_INT, 0, pair, 0, 2);
            return result;
        }
    }

    public static int bind(CallState state, int socket, MemorySegment address, int length) {
        return BIND.call(state, socket, address.address(), length);
    }

    public static int connect(CallState state, int socket, MemorySegment address, int length) {
        return CONNECT.call(state, socket, address.address(), length);
    }

    /** Connects a socket whose protocol has no ports. */
    static int connect(CallState state, int socket, IpAddress host) {
        try (var arena = Arena.ofConfined()) {
            int family = Sockaddr.family(host);
            var name = Memory.of(arena.allocate(Sockaddr.MAX_SIZE, Long.BYTES));
            Sockaddr.put(name, 0, family, 0);
            Sockaddr.putAddress(name, 0, family, host.high(), host.low());
            return connect(state, socket, name.segment(), Sockaddr.length(family));
        }
    }

    /** Returns the option's value, or the negated errno. */
    public static int getsockopt(CallState state, int socket, int level, int option) {
        return getsockopt(state, socket, level, option, 0);
    }

    /** Returns one element of an option that is an array of integers, or the negated errno. */
    public static int getsockopt(CallState state, int socket, int level, int option, int index) {
        try (var arena = Arena.ofConfined()) {
            var value = arena.allocate((index + 1L) * Integer.BYTES, Integer.BYTES);
            var length = arena.allocateFrom(JAVA_INT, (int) value.byteSize());
            int result = GETSOCKOPT.call(state, socket, level, option, value.address(), length.address());
            return result < 0 ? result : value.get(JAVA_INT, (long) index * Integer.BYTES);
        }
    }

    /** Reads an option into {@code value}, which must have exactly the option's size, and may hold arguments. */
    public static int getsockopt(CallState state, int socket, int level, int option, MemorySegment value) {
        try (var arena = Arena.ofConfined()) {
            var length = arena.allocateFrom(JAVA_INT, (int) value.byteSize());
            return GETSOCKOPT.call(state, socket, level, option, value.address(), length.address());
        }
    }

    /** Stores the socket's local address in {@code address}. */
    public static int getsockname(CallState state, int socket, MemorySegment address) {
        try (var arena = Arena.ofConfined()) {
            var length = arena.allocateFrom(JAVA_INT, (int) address.byteSize());
            return GETSOCKNAME.call(state, socket, address.address(), length.address());
        }
    }

    public static int setsockopt(CallState state, int socket, int level, int option, int value) {
        try (var arena = Arena.ofConfined()) {
            var memory = arena.allocateFrom(JAVA_INT, value);
            return SETSOCKOPT.call(state, socket, level, option, memory.address(), JAVA_INT.byteSize());
        }
    }

    /** Sets an option whose value is the structure at {@code address}. */
    public static int setsockopt(CallState state, int socket, int level, int option, long address, int bytes) {
        return SETSOCKOPT.call(state, socket, level, option, address, bytes);
    }

    /**
     * Attaches a classic BPF filter to the socket (SO_ATTACH_FILTER).
     *
     * @param program the address of a sock_fprog structure
     */
    public static int attachFilter(CallState state, int socket, long program, int bytes) {
        return SETSOCKOPT.call(state, socket, SOL_SOCKET, SO_ATTACH_FILTER, program, bytes);
    }

    public static int send(CallState state, int socket, long address, int bytes, int flags) {
        return SEND.call(state, socket, address, bytes, flags, 0);
    }

    public static int recv(CallState state, int socket, long address, int bytes, int flags) {
        return RECV.call(state, socket, address, bytes, flags, 0);
    }

    /**
     * Calls sendmmsg(2).
     *
     * @param messages the address of {@code count} mmsghdr structures, as stored by {@link MessageArray}
     */
    public static int sendmmsg(CallState state, int socket, long messages, int count, int flags) {
        return SYS_SENDMMSG == 0
                ? SENDMMSG.callOnHotPath(state, socket, messages, count, flags, 0)
                : SENDMMSG.callOnHotPath(state, SYS_SENDMMSG, socket, messages, count, flags);
    }

    /** Calls recvmmsg without a timeout, because that parameter does not work as documented (recvmmsg(2), "Bugs"). */
    public static int recvmmsg(CallState state, int socket, long messages, int count, int flags) {
        return RECVMMSG.callOnHotPath(state, socket, messages, count, flags, NO_TIMEOUT);
    }
}

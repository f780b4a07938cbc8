package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.LinuxException.check;
import static io.dunlin.vxlan.io.linux.internal.SocketCalls.SOL_SOCKET;

import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/**
 * Reaches the state of sockets that the JDK has opened, and whose descriptors it hides. The sockets are named by their
 * addresses, in the calling thread's network namespace. Thread-safe.
 *
 * @since 0.7.0
 */
public final class ForeignSockets {
    // linux/sock_diag.h, linux/inet_diag.h
    private static final int NETLINK_SOCK_DIAG = 4;
    private static final short SOCK_DIAG_BY_FAMILY = 20;
    private static final int IDIAG_STATE = 1;
    private static final int IDIAG_RETRANS = 3;
    private static final int IDIAG_SPORT = 4;
    private static final int IDIAG_DPORT = 6;
    private static final int IDIAG_SRC = 8;
    private static final int IDIAG_DST = 24;
    private static final int IDIAG_WQUEUE = 60;

    // net/tcp_states.h
    private static final int TCP_ESTABLISHED = 1;
    private static final int TCP_FIN_WAIT1 = 4;
    private static final int TCP_FIN_WAIT2 = 5;
    private static final int TCP_LAST_ACK = 9;
    private static final int TCP_LISTEN = 10;
    private static final int TCP_CLOSING = 11;

    /** Bounds a list for each IP version, because a workload decides how many sockets it has. */
    private static final int MAX_LISTED = 10_000;

    /** How far from the lowest free descriptor a socket is looked for. This is the default of fs.nr_open. */
    private static final int MAX_DISTANCE = 1 << 20;

    /**
     * A TCP connection, as one of its ends sees it.
     *
     * @since 0.9.0
     */
    public record Connection(IpAddress address, int port, IpAddress peer, int peerPort) {}

    private ForeignSockets() {}

    /**
     * Returns the TCP connections whose output is shut down, and whose peer has yet to acknowledge the end of the stream. This
     * takes a fiftieth of the time that reading {@code /proc/net/tcp} does.
     *
     * @param maxUnanswered leaves out those for which {@link #unanswered} is higher
     * @since 0.9.0
     */
    public static List<Connection> closing(int maxUnanswered) throws LinuxException {
        var found = new ArrayList<Connection>();
        int states = 1 << TCP_FIN_WAIT1 | 1 << TCP_LAST_ACK | 1 << TCP_CLOSING;
        for (int family : new int[] {SocketCalls.AF_INET, SocketCalls.AF_INET6}) {
            try (var netlink = NetlinkSocket.open(NETLINK_SOCK_DIAG)) {
                var _ = netlink.request()
                        .begin(SOCK_DIAG_BY_FAMILY, NetlinkRequest.NLM_F_DUMP)
                        .sockets(family, IpProtocol.TCP, states);
                netlink.query("sock_diag", "TCP", MAX_LISTED, (_, body) -> {
                    if (Byte.toUnsignedInt(body.get(IDIAG_RETRANS)) <= maxUnanswered) {
                        found.add(connectionOf(family, body.duplicate().order(ByteOrder.BIG_ENDIAN)));
                    }
                });
            }
        }
        return found;
    }

    private static Connection connectionOf(int family, ByteBuffer body) {
        return new Connection(
                addressAt(family, body, IDIAG_SRC),
                body.getChar(IDIAG_SPORT),
                addressAt(family, body, IDIAG_DST),
                body.getChar(IDIAG_DPORT));
    }

    private static IpAddress addressAt(int family, ByteBuffer body, int offset) {
        return family == SocketCalls.AF_INET
                ? IpAddress.ofIpv4(body.getInt(offset))
                : new IpAddress(body.getLong(offset), body.getLong(offset + Long.BYTES));
    }

    /**
     * Returns how many retransmissions or probes in a row the peer of a TCP connection has left unanswered.
     *
     * @throws LinuxException if there is no such connection, or the kernel has no sock_diag(7) for TCP
     */
    public static int unanswered(InetSocketAddress local, InetSocketAddress remote) throws LinuxException {
        return query(local, remote, body -> Byte.toUnsignedInt(body.get(IDIAG_RETRANS)));
    }

    /**
     * Returns whether the FIN of a TCP connection's peer has arrived, possibly behind unread data. The result is false if the
     * kernel cannot be asked.
     */
    public static boolean hasPeerClosed(InetSocketAddress local, InetSocketAddress remote) {
        try {
            int state = Linux.isAvailable() ? query(local, remote, body -> body.get(IDIAG_STATE)) : TCP_ESTABLISHED;
            return state != TCP_ESTABLISHED && state != TCP_FIN_WAIT1 && state != TCP_FIN_WAIT2;
        } catch (LinuxException _) {
            return false; // The connection has just ended, or the kernel has no sock_diag(7).
        }
    }

    /**
     * Returns how many written bytes the peer of a TCP connection has not acknowledged. A FIN counts as one.
     *
     * @throws LinuxException as {@link #unanswered} does
     */
    public static int unacknowledged(InetSocketAddress local, InetSocketAddress remote) throws LinuxException {
        // The kernel answers with a port's listener if the connection has ended.
        return query(local, remote, body -> body.get(IDIAG_STATE) == TCP_LISTEN ? 0 : body.getInt(IDIAG_WQUEUE));
    }

    private static int query(InetSocketAddress local, InetSocketAddress remote, ToIntFunction<ByteBuffer> field)
            throws LinuxException {
        try (var netlink = NetlinkSocket.open(NETLINK_SOCK_DIAG)) {
            var value = new int[1];
            var _ = netlink.request().begin(SOCK_DIAG_BY_FAMILY, 0).socket(IpProtocol.TCP, local, remote);
            netlink.query("sock_diag", "TCP", (_, body) -> value[0] = field.applyAsInt(body));
            return value[0];
        }
    }

    /**
     * Sets the receive buffer of a UDP socket, regardless of {@code net.core.rmem_max}. The kernel assigns the lowest free
     * descriptor, so a socket that has just been opened is found after a few system calls.
     *
     * @param isEnlarged tests whether the intended socket has the buffer, because one in another network namespace may
     *     have the same address
     * @throws LinuxException with EPERM if the process lacks CAP_NET_ADMIN
     */
    public static void forceReceiveBuffer(InetSocketAddress local, int bytes, BooleanSupplier isEnlarged)
            throws LinuxException {
        var state = new CallState();
        String text = Sockaddr.text(local);
        int type = SocketCalls.SOCK_DGRAM | SocketCalls.SOCK_CLOEXEC;
        int free = check(SocketCalls.socket(state, SocketCalls.AF_UNIX, type, 0), "socket", text);
        try (var arena = Arena.ofConfined()) {
            check(force(state, free, bytes), "setsockopt", text); // Without the privilege, the search is pointless.
            var name = Memory.of(arena.allocate(Sockaddr.MAX_SIZE, Long.BYTES));
            for (int i = 1; i < 2 * MAX_DISTANCE; i++) {
                int candidate = i % 2 == 0 ? free + i / 2 : free - (i + 1) / 2;
                if (candidate >= 0 && isBoundTo(state, candidate, name, local)) {
                    check(force(state, candidate, bytes), "setsockopt", text);
                    if (isEnlarged.getAsBoolean()) {
                        return;
                    }
                }
            }
            throw new LinuxException("setsockopt", text, Errno.ENOENT);
        } finally {
            FileCalls.close(free);
        }
    }

    private static int force(CallState state, int socket, int bytes) {
        return SocketCalls.setsockopt(state, socket, SOL_SOCKET, SocketCalls.SO_RCVBUFFORCE, bytes);
    }

    private static boolean isBoundTo(CallState state, int socket, Memory name, InetSocketAddress local) {
        if (SocketCalls.getsockname(state, socket, name.segment()) < 0) {
            return false;
        }
        var address = IpAddress.of(local.getAddress());
        int family = Sockaddr.family(address);
        return Sockaddr.family(name, 0) == family
                && Sockaddr.port(name, 0) == local.getPort()
                && Sockaddr.high(name, 0, family) == address.high()
                && Sockaddr.low(name, 0, family) == address.low()
                && SocketCalls.getsockopt(state, socket, SOL_SOCKET, SocketCalls.SO_TYPE) == SocketCalls.SOCK_DGRAM;
    }
}

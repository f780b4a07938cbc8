package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.LinuxException.check;
import static io.dunlin.vxlan.io.linux.internal.SocketCalls.SOL_SOCKET;

import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;
import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;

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
    private static final int IDIAG_RETRANS = 3;

    /** How far from the lowest free descriptor a socket is looked for. This is the default of fs.nr_open. */
    private static final int MAX_DISTANCE = 1 << 20;

    private ForeignSockets() {}

    /**
     * Returns how many retransmissions or probes in a row the peer of a TCP connection has left unanswered.
     *
     * @throws LinuxException if there is no such connection, or the kernel has no sock_diag(7) for TCP
     */
    public static int unanswered(InetSocketAddress local, InetSocketAddress remote) throws LinuxException {
        try (var netlink = NetlinkSocket.open(NETLINK_SOCK_DIAG)) {
            var count = new int[1];
            var _ = netlink.request().begin(SOCK_DIAG_BY_FAMILY, 0).socket(IpProtocol.TCP, local, remote);
            netlink.query("sock_diag", "TCP", (_, body) -> count[0] = Byte.toUnsignedInt(body.get(IDIAG_RETRANS)));
            return count[0];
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

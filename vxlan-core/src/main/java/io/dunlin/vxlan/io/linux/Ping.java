package io.dunlin.vxlan.io.linux;

import static io.dunlin.vxlan.io.linux.LinuxException.check;
import static io.dunlin.vxlan.io.linux.SocketCalls.AF_INET;
import static io.dunlin.vxlan.io.linux.SocketCalls.SOCK_CLOEXEC;
import static io.dunlin.vxlan.io.linux.SocketCalls.SOCK_DGRAM;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;
import org.jspecify.annotations.Nullable;

/**
 * Sends ICMP echo requests without privileges. The process's group must be in net.ipv4.ping_group_range, which also
 * applies to IPv6 (icmp(7)).
 *
 * @deprecated Use {@link EchoSocket}, which does not block, and also works outside that range.
 */
@Deprecated(since = "0.7.0")
public final class Ping {
    private static final int IPPROTO_ICMP = 1;
    private static final int IPPROTO_ICMPV6 = 58;

    private Ping() {}

    /**
     * Sends an echo request from the calling thread's network namespace and waits for the reply. Must be called on a
     * platform thread.
     *
     * @param request the request, starting with its ICMP header; the kernel replaces the identifier
     * @return the reply, starting with its ICMP header, or null on timeout
     * @throws LinuxException if the group is not in the permitted range (EACCES), or there is no route to the host
     */
    public static byte @Nullable [] ask(IpAddress host, byte[] request, int seconds) throws LinuxException {
        var state = new CallState();
        String text = "ping " + host;
        int family = Sockaddr.family(host);
        int protocol = family == AF_INET ? IPPROTO_ICMP : IPPROTO_ICMPV6;
        int socket = check(SocketCalls.socket(state, family, SOCK_DGRAM | SOCK_CLOEXEC, protocol), "socket", text);
        try (var arena = Arena.ofConfined()) {
            check(SocketCalls.setReceiveTimeout(state, socket, seconds), "setsockopt", text);
            var name = Memory.of(arena.allocate(Sockaddr.MAX_SIZE, Long.BYTES));
            Sockaddr.put(name, 0, family, 0);
            Sockaddr.putAddress(name, 0, family, host.high(), host.low());
            check(SocketCalls.connect(state, socket, name.segment(), Sockaddr.length(family)), "connect", text);
            Memory message = Memory.copyOf(arena, request);
            check(SocketCalls.send(state, socket, message.address(), request.length, 0), "send", text);
            int bytes = SocketCalls.recv(state, socket, message.address(), request.length, 0);
            return bytes == -Errno.EAGAIN ? null : message.toArray(0, check(bytes, "recv", text));
        } finally {
            FileCalls.close(socket);
        }
    }
}

package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.LinuxException.check;
import static io.dunlin.vxlan.io.linux.internal.SocketCalls.*;

import io.dunlin.common.threads.OverlapCheck;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.io.internal.StreamSockets;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The native {@link StreamSockets}, for a worker with an {@link EpollPoller}, which cannot serve the JDK's channels. The
 * sockets are watched by a level-triggered epoll(7) instance, and the worker polls that instance as a single source.
 * Any number of ready sockets therefore leaves room for the worker's other sources. A socket's number is its file descriptor.
 *
 * <p>The kernel reuses a closed socket's number. Using it here fails with EBADF, and closing it again does nothing,
 * unless it now belongs to another socket with TCP_NODELAY and SO_KEEPALIVE, such as one that this class has opened.
 */
public final class TcpDescriptors implements StreamSockets {
    /** The maximum number of sockets per {@link #poll}. The next call reports the others first. */
    private static final int MAX_EVENTS = 128;

    /** The maximum number of bytes per read or write. */
    private static final int BUFFER_SIZE = 1 << 17;

    private static final String SOCKET = "TCP socket";

    private static final int SOCK_STREAM = 1;
    private static final int SO_REUSEADDR = 2;
    private static final int SO_KEEPALIVE = 9;
    private static final int SO_LINGER = 13;
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_NODELAY = 1;
    private static final int TCP_KEEPIDLE = 4;
    private static final int TCP_KEEPINTVL = 5;
    private static final int TCP_INFO = 11;
    private static final int MSG_NOSIGNAL = 0x4000;
    private static final int SHUT_WR = 1;

    // The positions of fields in struct tcp_info (linux/tcp.h), in units of four bytes.
    private static final int TCPI_TOTAL_RETRANS = 25;
    private static final int TCPI_MIN_RTT = 37;

    private static final LibcFunction LISTEN = LibcFunction.named("listen");
    private static final LibcFunction ACCEPT = LibcFunction.named("accept4");
    private static final LibcFunction SHUTDOWN = LibcFunction.named("shutdown");

    private final CallState state = new CallState();
    private final Memory buffer = Memory.allocate(BUFFER_SIZE);
    private final Memory events = Memory.allocate(MAX_EVENTS * EpollCalls.EVENT_SIZE);
    private final Memory change = Memory.allocate(EpollCalls.EVENT_SIZE);
    private final Memory name = Memory.allocate(Sockaddr.MAX_SIZE);
    private final Memory nameLength = Memory.allocate(Integer.BYTES);
    private final OverlapCheck transfers = new OverlapCheck("TcpDescriptors.read or write");

    /** The descriptors that this instance has closed, and has not received from the kernel again. */
    private final BitSet closed = new BitSet();

    private int epoll;

    /** Creates an instance that watches no sockets. */
    public TcpDescriptors() throws IOException {
        epoll = check(EpollCalls.create(state), "epoll_create1", "TCP sockets");
    }

    /**
     * Opens a listening socket, whose connections inherit TCP_NODELAY and SO_KEEPALIVE. As in the JDK, a wildcard address
     * accepts both IP versions, unless the kernel has no IPv6 or {@code java.net.preferIPv4Stack} is set.
     *
     * @throws BindException if the address cannot be bound
     */
    @Override
    public int listen(InetSocketAddress address, int backlog) throws IOException {
        boolean isWildcard = address.getAddress().isAnyLocalAddress();
        IpAddress ip = isWildcard ? new IpAddress(0, 0) : IpAddress.of(address.getAddress());
        int family = isWildcard && Boolean.getBoolean("java.net.preferIPv4Stack") ? AF_INET : Sockaddr.family(ip);
        int type = SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC;
        int socket = socket(state, family, type, 0);
        if (isWildcard && socket == -Errno.EAFNOSUPPORT) {
            family = AF_INET;
            socket = socket(state, family, type, 0);
        }
        closed.clear(check(socket, "socket", Sockaddr.text(address)));
        try {
            if (family == AF_INET6) {
                set(socket, IPPROTO_IPV6, IPV6_V6ONLY, 0);
            }
            set(socket, SOL_SOCKET, SO_REUSEADDR, 1);
            set(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
            set(socket, IPPROTO_TCP, TCP_NODELAY, 1);
            encodeName(family, ip, address.getPort());
            int result = bind(state, socket, name.segment(), Sockaddr.length(family));
            if (result == 0) {
                result = LISTEN.call(state, socket, backlog, 0);
            }
            if (result == -Errno.EADDRINUSE) {
                throw new BindException("bind " + Sockaddr.text(address) + ": " + Errno.describe(-result));
            } else if (result < 0) {
                throw new BindException(new LinuxException("bind", Sockaddr.text(address), -result).getMessage());
            }
            return socket;
        } catch (Throwable t) { // No descriptor may leak.
            FileCalls.close(socket);
            throw t;
        }
    }

    @Override
    public int connect(IpAddress from, InetSocketAddress to) throws IOException {
        int family = Sockaddr.family(from);
        IpAddress target = IpAddress.of(to.getAddress());
        if (Sockaddr.family(target) != family) {
            throw new LinuxException("connect", Sockaddr.text(to), Errno.EAFNOSUPPORT);
        }
        int socket = socket(state, family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        closed.clear(check(socket, "socket", SOCKET));
        try {
            set(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
            set(socket, IPPROTO_TCP, TCP_NODELAY, 1);
            encodeName(family, from, 0);
            check(bind(state, socket, name.segment(), Sockaddr.length(family)), "bind", from.toString());
            encodeName(family, target, to.getPort());
            int result = SocketCalls.connect(state, socket, name.segment(), Sockaddr.length(family));
            if (result != -Errno.EINPROGRESS) {
                check(result, "connect", Sockaddr.text(to));
            }
            return socket;
        } catch (Throwable t) { // No descriptor may leak.
            FileCalls.close(socket);
            throw t;
        }
    }

    private void encodeName(int family, IpAddress address, int port) {
        name.segment().fill((byte) 0);
        Sockaddr.put(name, 0, family, port);
        Sockaddr.putAddress(name, 0, family, address.high(), address.low());
    }

    @Override
    public @Nullable Accepted accept(int listener) throws IOException {
        nameLength.hostI32(0, name.size());
        int socket = ACCEPT.call(
                state, unlessClosed(listener), name.address(), nameLength.address(), SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        if (socket == -Errno.EAGAIN || socket == -Errno.ECONNABORTED) {
            return null;
        }
        closed.clear(check(socket, "accept", SOCKET));
        return new Accepted(socket, decodeName());
    }

    @Override
    public InetSocketAddress localAddress(int socket) throws IOException {
        check(getsockname(state, unlessClosed(socket), name.segment()), "getsockname", SOCKET);
        return decodeName();
    }

    private InetSocketAddress decodeName() {
        int family = Sockaddr.family(name, 0);
        var address = new IpAddress(Sockaddr.high(name, 0, family), Sockaddr.low(name, 0, family));
        return new InetSocketAddress(address.toInetAddress(), Sockaddr.port(name, 0));
    }

    @Override
    public int read(int socket, byte[] into, int bytes) throws IOException {
        int length = Math.min(bytes, BUFFER_SIZE);
        Objects.checkFromToIndex(0, length, into.length); // The kernel would take a negative length as a huge one.
        transfers.enter();
        try {
            int count = read(socket, buffer, 0, length);
            buffer.get(0, into, 0, Math.max(0, count));
            return count;
        } finally {
            transfers.exit();
        }
    }

    @Override
    public int read(int socket, Memory into, int at, int bytes) throws IOException {
        Objects.checkFromIndexSize(at, bytes, into.size());
        try {
            int count = recv(state, unlessClosed(socket), into.address() + at, bytes, 0);
            if (count == -Errno.EAGAIN) {
                return 0;
            }
            return count == 0 && bytes > 0 ? -1 : check(count, "recv", SOCKET);
        } finally {
            Reference.reachabilityFence(into);
        }
    }

    @Override
    public int write(int socket, byte[] from, int bytes) throws IOException {
        transfers.enter();
        try {
            int length = Math.min(bytes, BUFFER_SIZE);
            buffer.put(0, from, 0, length);
            return write(socket, buffer, 0, length);
        } finally {
            transfers.exit();
        }
    }

    @Override
    public int write(int socket, Memory from, int at, int bytes) throws IOException {
        Objects.checkFromIndexSize(at, bytes, from.size());
        try {
            int count = send(state, unlessClosed(socket), from.address() + at, bytes, MSG_NOSIGNAL);
            return count == -Errno.EAGAIN ? 0 : check(count, "send", SOCKET);
        } finally {
            Reference.reachabilityFence(from);
        }
    }

    @Override
    public int minRoundTripMicros(int socket) {
        return Math.max(0, getsockopt(state, unlessClosed(socket), IPPROTO_TCP, TCP_INFO, TCPI_MIN_RTT));
    }

    @Override
    public int retransmissions(int socket) {
        return Math.max(0, getsockopt(state, unlessClosed(socket), IPPROTO_TCP, TCP_INFO, TCPI_TOTAL_RETRANS));
    }

    /** Sends a FIN after the buffered data. Does nothing if the peer has reset the connection. */
    public void shutdownOutput(int socket) throws IOException {
        int result = SHUTDOWN.call(state, unlessClosed(socket), SHUT_WR, 0);
        if (result != -Errno.ENOTCONN) {
            check(result, "shutdown", SOCKET);
        }
    }

    /** Sets SO_SNDBUF, in bytes. */
    public void setSendBufferSize(int socket, int bytes) throws IOException {
        set(socket, SOL_SOCKET, SO_SNDBUF, bytes);
    }

    /** Sets TCP_KEEPIDLE and TCP_KEEPINTVL. A socket that has already been idle for that long sends a probe at once. */
    public void setKeepAliveTiming(int socket, int idleSeconds, int intervalSeconds) throws IOException {
        set(socket, IPPROTO_TCP, TCP_KEEPINTVL, intervalSeconds);
        set(socket, IPPROTO_TCP, TCP_KEEPIDLE, idleSeconds);
    }

    private void set(int socket, int level, int option, int value) throws LinuxException {
        check(setsockopt(state, unlessClosed(socket), level, option, value), "setsockopt", SOCKET);
    }

    @Override
    public void watch(int socket, int before, int after) throws IOException {
        if (before == after) {
            return;
        }
        boolean isReading = (after & (SelectionKey.OP_READ | SelectionKey.OP_ACCEPT)) != 0;
        boolean isWriting = (after & SelectionKey.OP_WRITE) != 0;
        change.hostI32(0, (isReading ? EpollCalls.EPOLLIN : 0) | (isWriting ? EpollCalls.EPOLLOUT : 0));
        change.hostI32(EpollCalls.EVENT_DATA, socket);
        int operation = before == 0
                ? EpollCalls.EPOLL_CTL_ADD
                : after == 0 ? EpollCalls.EPOLL_CTL_DEL : EpollCalls.EPOLL_CTL_MOD;
        check(EpollCalls.control(state, epoll, operation, unlessClosed(socket), change.address()), "epoll_ctl", SOCKET);
    }

    @Override
    public int poll() throws IOException {
        return check(EpollCalls.await(state, epoll, events.address(), MAX_EVENTS, 0), "epoll_wait", "TCP sockets");
    }

    @Override
    public int ready(int index) {
        return events.hostI32(index * EpollCalls.EVENT_SIZE + EpollCalls.EVENT_DATA);
    }

    @Override
    public void close(int socket) {
        if (unlessClosed(socket) >= 0) {
            FileCalls.close(socket);
            closed.set(socket);
        }
    }

    /** Returns the descriptor, or an invalid one if its socket has been closed. */
    private int unlessClosed(int socket) {
        if (socket >= 0 && closed.get(socket)) {
            // Another instance may have accepted a connection with this number, which then has both options.
            if (getsockopt(state, socket, SOL_SOCKET, SO_KEEPALIVE) <= 0
                    || getsockopt(state, socket, IPPROTO_TCP, TCP_NODELAY) <= 0) {
                return NO_DESCRIPTOR;
            }
            closed.clear(socket);
        }
        return socket;
    }

    /** Closes a socket with a RST, and discards its buffered data. The socket is closed even if this method throws. */
    public void reset(int socket) throws IOException {
        try {
            setResetOnClose(socket, true);
        } finally {
            close(socket);
        }
    }

    /** Sets whether closing a socket sends a RST, also if the process is killed. Connections inherit this from their listener. */
    public void setResetOnClose(int socket, boolean resets) throws IOException {
        change.hostI32(0, resets ? 1 : 0); // struct linger: whether it is enabled, and for how many seconds
        change.hostI32(Integer.BYTES, 0);
        int result =
                setsockopt(state, unlessClosed(socket), SOL_SOCKET, SO_LINGER, change.address(), 2 * Integer.BYTES);
        check(result, "setsockopt", SOCKET);
    }

    /** Returns the descriptor that is readable while any watched socket is ready. */
    @Override
    public int descriptor() {
        return epoll;
    }

    @Override
    public boolean isReady() {
        return false;
    }

    @Override
    public void signalTo(Signal signal) {}

    /** Closes the epoll instance, but not the sockets. Idempotent. */
    @Override
    public void close() {
        if (epoll != NO_DESCRIPTOR) {
            FileCalls.close(epoll);
            epoll = NO_DESCRIPTOR;
        }
    }
}

package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.LinuxException.check;
import static io.dunlin.vxlan.io.linux.internal.SocketCalls.AF_INET;
import static io.dunlin.vxlan.io.linux.internal.SocketCalls.SOCK_CLOEXEC;
import static io.dunlin.vxlan.io.linux.internal.SocketCalls.SOCK_RAW;

import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives SCTP packets for one local address and port, bypassing the kernel's SCTP stack. It uses a raw
 * socket (raw(7)), which requires CAP_NET_RAW. While the socket is open, the kernel does not reject any SCTP packet for
 * the address. Not thread-safe.
 */
public final class SctpSocket implements Pollable, AutoCloseable {
    private static final int IPPROTO_SCTP = 132;

    /** This path exists if the kernel's SCTP stack is loaded. */
    private static final Path KERNEL_SCTP = Path.of("/proc/net/sctp");

    private static final int MAX_PACKET = 65_535;

    /**
     * Buffers for system calls. They are per thread rather than per socket, because a host may have thousands of these
     * sockets.
     */
    private static final ThreadLocal<Buffers> BUFFERS = ThreadLocal.withInitial(Buffers::new);

    private final IpAddress address;
    private int socket;

    private static final class Buffers {
        private final CallState state = new CallState();
        private final Memory memory = Memory.allocate(MAX_PACKET);
        private final ByteBuffer bytes = memory.segment().asByteBuffer();
        private final MessageArray ipv4 = messages(SocketCalls.AF_INET);
        private final MessageArray ipv6 = messages(SocketCalls.AF_INET6);

        private static MessageArray messages(int family) {
            return new MessageArray(family, 0, 1);
        }

        /** Prepares a single message of the given length. */
        MessageArray messages(boolean isIpv4, int length) {
            MessageArray messages = isIpv4 ? ipv4 : ipv6;
            messages.iovecs.set(0, memory.address(), length);
            messages.setIovecs(0, 0, 1);
            return messages;
        }
    }

    private SctpSocket(IpAddress address, int socket) {
        this.address = address;
        this.socket = socket;
    }

    /**
     * Opens a socket in the calling thread's network namespace.
     *
     * @return the socket, or null if the address is not local
     * @throws IOException if CAP_NET_RAW is missing, or the kernel's SCTP stack is loaded and would abort associations
     *     that it does not know
     */
    public static @Nullable SctpSocket open(IpAddress address, int port) throws IOException {
        requireKernelWithout(port);
        var state = new CallState();
        int family = Sockaddr.family(address);
        String text = "SCTP port " + port;
        int socket =
                check(SocketCalls.socket(state, family, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_SCTP), "raw socket", text);
        try (var arena = Arena.ofConfined()) {
            check(PortFilter.attach(state, socket, family == AF_INET, port), "setsockopt", text);
            var name = Memory.of(arena.allocate(Sockaddr.MAX_SIZE, Long.BYTES));
            Sockaddr.put(name, 0, family, 0);
            Sockaddr.putAddress(name, 0, family, address.high(), address.low());
            int bound = SocketCalls.bind(state, socket, name.segment(), Sockaddr.length(family));
            if (bound == -Errno.EADDRNOTAVAIL) {
                FileCalls.close(socket);
                return null;
            }
            check(bound, "bind", text);
            return new SctpSocket(address, socket);
        } catch (Throwable t) { // No descriptor may leak.
            FileCalls.close(socket);
            throw t;
        }
    }

    /**
     * Checks that the kernel's SCTP module is not loaded, because the kernel would abort the associations on this port.
     * The module can be loaded at any time, so callers should repeat the check.
     *
     * @throws IOException if the kernel's SCTP module is loaded
     */
    public static void requireKernelWithout(int port) throws IOException {
        if (Files.exists(KERNEL_SCTP)) {
            throw new IOException("the kernel's SCTP module is loaded and would abort client associations on port "
                    + port + ": use another host, or run 'modprobe -r sctp'");
        }
    }

    /**
     * Receives the next packet without blocking.
     *
     * @param into receives the packet, starting with its SCTP header, and is flipped for reading
     * @return the sender's address, or null if no packet is available
     */
    public @Nullable IpAddress receive(ByteBuffer into) throws LinuxException {
        Buffers buffers = BUFFERS.get();
        MessageArray messages = buffers.messages(address.isIpv4(), MAX_PACKET);
        messages.resetLengths(0);
        int count = SocketCalls.recvmmsg(buffers.state, socket, messages.address(0), 1, SocketCalls.MSG_DONTWAIT);
        if (count == -Errno.EAGAIN) {
            return null;
        }
        check(count, "recvmmsg", address.toString());
        int received = messages.received(0);
        int header = address.isIpv4() ? Math.min(received, Ipv4Header.headerLength(buffers.memory, 0)) : 0;
        into.put(buffers.bytes.clear().limit(received).position(header)).flip();
        return new IpAddress(messages.peerHigh(0), messages.peerLow(0));
    }

    /** Sends the buffer's remaining bytes, which must start with the SCTP header, from this socket's address. */
    public void send(ByteBuffer packet, IpAddress to) throws LinuxException {
        Buffers buffers = BUFFERS.get();
        MessageArray messages = buffers.messages(address.isIpv4(), packet.remaining());
        messages.setPeer(0, to.high(), to.low(), 0);
        messages.setControl(0, 0, 0);
        buffers.bytes.clear().put(packet);
        check(
                SocketCalls.sendmmsg(buffers.state, socket, messages.address(0), 1, SocketCalls.MSG_DONTWAIT),
                "sendmmsg",
                to.toString());
    }

    @Override
    public int descriptor() {
        return socket;
    }

    @Override
    public boolean isReady() {
        return false;
    }

    @Override
    public void signalTo(Signal signal) {
        // not needed: epoll watches the descriptor
    }

    @Override
    public synchronized void close() {
        if (socket != NO_DESCRIPTOR) {
            FileCalls.close(socket);
            socket = NO_DESCRIPTOR;
        }
    }
}

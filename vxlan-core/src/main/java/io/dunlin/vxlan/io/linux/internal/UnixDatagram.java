package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.LinuxException.check;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.text.Excerpt;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Sends datagrams to Unix domain sockets. The JDK supports only stream sockets in the Unix domain, but service managers
 * receive notifications as datagrams (sd_notify(3)).
 */
public final class UnixDatagram {
    /**
     * The offset of the path in {@code struct sockaddr_un}. An abstract name is stored there after a NUL byte
     * (unix(7)).
     */
    private static final int PATH = 2;

    private static final int MAX_PATH = 108;

    private UnixDatagram() {}

    /**
     * Sends one datagram, blocking while the receiver's queue is full. Do not call this on a virtual thread.
     *
     * @param address an absolute path, or {@code @} followed by the name of an abstract socket
     * @throws LinuxException if no socket is bound to the address, or it rejects the message
     * @throws IllegalArgumentException if the address is invalid
     */
    public static void send(String address, byte[] message) throws LinuxException {
        send(address, message, 0);
    }

    /**
     * Sends one datagram without blocking. Thread-safe.
     *
     * @return false if the receiver's queue is full
     * @throws LinuxException if no socket is bound to the address, or it rejects the message
     * @throws IllegalArgumentException if the address is invalid
     */
    public static boolean offer(String address, byte[] message) throws LinuxException {
        try {
            send(address, message, SocketCalls.MSG_DONTWAIT);
            return true;
        } catch (LinuxException e) {
            if (e.errno() == Errno.EAGAIN) {
                return false;
            }
            throw e;
        }
    }

    private static void send(String address, byte[] message, int flags) throws LinuxException {
        byte[] path = address.getBytes(UTF_8);
        if (path.length == 0 || path.length >= MAX_PATH || path[0] != '/' && path[0] != '@') {
            throw new IllegalArgumentException("\"" + Excerpt.of(address)
                    + "\" is not a Unix domain socket address: expected an absolute path or @NAME of up to "
                    + (MAX_PATH - 1) + " bytes");
        }
        if (path[0] == '@') {
            path[0] = 0;
        }
        var state = new CallState();
        int type = SocketCalls.SOCK_DGRAM | SocketCalls.SOCK_CLOEXEC;
        int socket = check(SocketCalls.socket(state, SocketCalls.AF_UNIX, type, 0), "socket", address);
        try (var arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocate(PATH + MAX_PATH, Short.BYTES);
            name.set(JAVA_SHORT, 0, (short) SocketCalls.AF_UNIX);
            MemorySegment.copy(path, 0, name, JAVA_BYTE, PATH, path.length);
            // An abstract name is delimited by the address length, so a terminating NUL would become part of it.
            int length = PATH + path.length + (path[0] == 0 ? 0 : 1);
            check(SocketCalls.connect(state, socket, name, length), "connect", address);
            Memory bytes = Memory.copyOf(arena, message);
            check(SocketCalls.send(state, socket, bytes.address(), message.length, flags), "send", address);
        } finally {
            FileCalls.close(socket);
        }
    }
}

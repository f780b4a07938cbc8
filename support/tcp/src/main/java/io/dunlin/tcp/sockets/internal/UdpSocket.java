package io.dunlin.tcp.sockets.internal;

import io.dunlin.tcp.UdpPort;
import io.dunlin.tcp.UdpStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A bound, non-blocking UDP socket, for adapters to APIs such as {@link java.nio.channels.DatagramChannel}. Sending
 * and receiving allocate only when the remote address changes or a datagram is fragmented. Thread-safe.
 */
public final class UdpSocket implements AutoCloseable {
    /** The result of {@link #send} and {@link #receive} if the operation would block. */
    public static final int WOULD_BLOCK = -1;

    private static final IpAddress NO_ADDRESS = new IpAddress(0, 0);
    private static final int NO_PORT = -1;

    private final SocketStack host;
    private final UdpSockets sockets;
    private final MulticastState multicast;
    private final Runnable changed;
    private final UdpPort port;

    // Written while holding the socket stack's lock.
    private volatile boolean hasDatagram;
    private volatile boolean hasError;
    private volatile boolean isBlocked;
    private volatile boolean isClosed;
    private volatile InetSocketAddress sender = new InetSocketAddress(0);

    // The most recent conversions between the two address types. Guarded by the socket stack's lock.
    private @Nullable IpAddress senderIp;
    private @Nullable InetAddress target;
    private IpAddress targetIp = NO_ADDRESS;

    interface Binder {
        UdpPort bind(Runnable changed) throws BindException;
    }

    UdpSocket(SocketStack host, UdpSockets sockets, MulticastState multicast, Runnable changed, Binder binder)
            throws BindException {
        this.host = host;
        this.sockets = sockets;
        this.multicast = multicast;
        this.changed = changed;
        this.port = binder.bind(this::onPortChange);
    }

    private void onPortChange() {
        boolean hadDatagram = hasDatagram;
        publishState();
        if (!hadDatagram || hasError || isClosed()) {
            changed.run();
        }
    }

    private void publishState() {
        hasDatagram = port.hasDatagram();
        hasError = port.hasRefusal();
    }

    void resumeSending() {
        isBlocked = false;
        changed.run();
    }

    public int localPort() {
        return port.port();
    }

    /** Returns whether a datagram is queued. Takes no lock. */
    public boolean hasDatagram() {
        return hasDatagram;
    }

    /** Returns whether the next send or receive will throw {@link PortUnreachableException}. Takes no lock. */
    public boolean hasError() {
        return hasError;
    }

    /** Returns false from when {@link #send} would block until the transmit queue has space again. Takes no lock. */
    public boolean isWritable() {
        return !isBlocked;
    }

    /** Returns whether this socket or its socket stack is closed. Takes no lock. */
    public boolean isClosed() {
        return isClosed || host.isClosed();
    }

    /** Sets the maximum number of unread bytes, beyond which datagrams are dropped. */
    public void setReceiveBufferSize(int bytes) {
        host.lock();
        try {
            port.setReceiveBufferSize(bytes);
        } finally {
            host.unlock();
        }
    }

    /**
     * Accepts datagrams only from one peer, and discards those that are queued.
     *
     * @return the source address of datagrams to the peer
     * @throws NoRouteToHostException if the peer cannot be reached from this socket
     */
    public InetAddress connect(InetSocketAddress remote) throws SocketException {
        host.lock();
        try {
            requireOpen();
            IpAddress to = targetIp(remote.getAddress());
            IpAddress source = source(to);
            port.connect(to, remote.getPort());
            publishState();
            return source.toInetAddress();
        } finally {
            host.unlock();
        }
    }

    /** Accepts no datagrams until the next {@link #connect} or {@link #disconnect}, and discards those that are queued. */
    public void refuseAll() {
        host.lock();
        try {
            port.connect(NO_ADDRESS, NO_PORT);
            publishState();
        } finally {
            host.unlock();
        }
    }

    /** Accepts datagrams from any sender. */
    public void disconnect() {
        host.lock();
        try {
            port.disconnect();
            publishState();
        } finally {
            host.unlock();
        }
    }

    /**
     * Sends the remaining bytes of a buffer as one datagram, and advances the buffer's position.
     *
     * @return the number of bytes sent, or {@link #WOULD_BLOCK} if the endpoint's transmit queue is full
     * @throws PortUnreachableException if an earlier datagram to the connected peer was refused; this datagram is then
     *     not sent
     */
    public int send(ByteBuffer data, InetSocketAddress receiver) throws SocketException {
        host.lock();
        try {
            requireOpen();
            IpAddress to = targetIp(receiver.getAddress());
            source(to);
            int length = data.remaining();
            if (length > UdpStack.maxDatagram(to)) {
                throw new SocketException("Message too long: " + length + " bytes exceeds the UDP maximum of "
                        + UdpStack.maxDatagram(to));
            }
            requirePortReachable();
            if (host.isCongested()) {
                block();
                return WOULD_BLOCK;
            }
            port.send(to, receiver.getPort(), data);
            data.position(data.limit());
            return length;
        } finally {
            host.unlock();
        }
    }

    private void block() {
        if (!isBlocked) {
            isBlocked = true;
            sockets.addBlockedSender(this);
        }
        host.signalWorker();
    }

    private IpAddress targetIp(InetAddress address) {
        if (!address.equals(target)) {
            target = address;
            targetIp = TcpSockets.destination(address);
        }
        return targetIp;
    }

    private IpAddress source(IpAddress to) throws SocketException {
        if (sockets.groups().isBroadcast(to) && !multicast.mayBroadcast()) {
            // The JDK reports the kernel's EACCES with this class.
            throw new BindException("Permission denied: set SO_BROADCAST to send to " + to);
        }
        IpAddress source = sockets.hasRoute(to) ? port.source(to) : null;
        if (source == null) {
            throw new NoRouteToHostException("Network is unreachable: no overlay route from this socket to " + to);
        }
        return source;
    }

    /**
     * Moves the next datagram into a sequence of buffers, and discards the bytes that do not fit.
     *
     * @return the number of bytes copied, or {@link #WOULD_BLOCK} if no datagram is queued
     * @throws PortUnreachableException if a datagram to the connected peer was refused
     */
    public int receive(ByteBuffer[] targets, int offset, int length) throws SocketException {
        host.lock();
        try {
            requirePortReachable();
            IpAddress from = port.nextSender();
            if (from == null) {
                return WOULD_BLOCK;
            }
            if (!from.equals(senderIp) || port.nextSenderPort() != sender.getPort()) {
                senderIp = from;
                sender = new InetSocketAddress(from.toInetAddress(), port.nextSenderPort());
            }
            int copied = port.receive(targets, offset, length);
            publishState();
            return copied;
        } finally {
            host.unlock();
        }
    }

    /** Returns the sender of the datagram that {@link #receive} returned last. */
    public InetSocketAddress sender() {
        return sender;
    }

    /** Throws if this socket or its socket stack is closed. */
    public void requireOpen() throws SocketException {
        if (isClosed) {
            throw new SocketException("Socket closed");
        }
        sockets.requireOpen();
    }

    private void requirePortReachable() throws PortUnreachableException {
        if (port.takeRefusal()) {
            publishState();
            changed.run();
            throw new PortUnreachableException();
        }
    }

    @Override
    public void close() {
        host.lock();
        try {
            isClosed = true;
            port.close();
        } finally {
            host.unlock();
        }
    }
}

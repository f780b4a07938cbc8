package io.dunlin.tcp.sockets;

import io.dunlin.tcp.UdpPort;
import io.dunlin.tcp.UdpStack;
import io.dunlin.tcp.sockets.internal.Deadline;
import io.dunlin.tcp.sockets.internal.MulticastState;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.tcp.sockets.internal.StackCondition;
import io.dunlin.tcp.sockets.internal.TcpSockets;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.ref.Cleaner.Cleanable;
import java.lang.ref.Reference;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A UDP socket on an overlay network. Datagrams larger than the MTU are fragmented. Host names are resolved through the
 * overlay network's DNS. Timeouts and interrupts work as for {@link java.net.DatagramSocket}, and like
 * that class, the socket is closed when it becomes unreachable. Thread-safe.
 * <pre>{@code
 * try (var socket = endpoint.datagramSocket(0)) {
 *     socket.connect(InetSocketAddress.createUnresolved("dns", 53));
 *     socket.send(query);
 *     byte[] response = socket.receive(Duration.ofSeconds(2)).toBytes();
 * }
 * }</pre>
 *
 * <p>On a network with multicast, the socket can {@linkplain #joinGroup join groups}, and can send to groups and to
 * broadcast addresses. It receives the broadcasts to its port.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class OverlayDatagramSocket implements AutoCloseable {
    private static final int MAX_PORT = 65_535;

    private final SocketStack host;
    private final StackCondition changed;
    private final UdpPort port;
    private final MulticastState multicast;
    private final Cleanable cleanup;
    private volatile @Nullable InetSocketAddress peer; // Written while holding the socket stack's lock.
    private boolean isClosed; // Guarded by the socket stack's lock.

    /** A received datagram and its sender. */
    public record Datagram(InetSocketAddress sender, ByteBuffer data) {
        public Datagram {
            data = data.slice().asReadOnlyBuffer();
        }

        @Override
        public ByteBuffer data() {
            return data.duplicate();
        }

        /** Returns a copy of the payload. */
        public byte[] toBytes() {
            var bytes = new byte[data.remaining()];
            data().get(bytes);
            return bytes;
        }
    }

    /**
     * For the modules of Dunlin only.
     *
     * @hidden
     */
    @SuppressWarnings("exports")
    public OverlayDatagramSocket(SocketStack host, int port) throws BindException {
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("UDP port " + port + " is out of range: expected 0 to " + MAX_PORT);
        }
        this.host = host;
        this.changed = host.newCondition();
        this.multicast = host.udpSockets().newMulticastState();
        host.lock();
        try {
            UdpPort opened = host.udp().open(null, port, changed::signalAll);
            if (opened == null) {
                throw new BindException("Address already in use: UDP port " + port + " of this endpoint");
            }
            opened.setMulticast(multicast);
            this.port = opened;
        } finally {
            host.unlock();
        }
        this.cleanup = host.cleaner().register(this, false, closer(host, this.port, multicast));
    }

    /** Returns the action that frees the port and leaves the groups. It is static so that it cannot retain the socket. */
    private static Runnable closer(SocketStack host, UdpPort port, MulticastState multicast) {
        return () -> {
            host.lock();
            try {
                port.close();
            } finally {
                host.unlock();
            }
            multicast.close();
        };
    }

    public int localPort() {
        return port.port();
    }

    /**
     * Connects the socket to a peer, which becomes the default destination and the only accepted source. Datagrams that
     * are already queued for reading are discarded.
     */
    public void connect(InetSocketAddress remote) throws IOException {
        InetSocketAddress resolved = host.resolve(remote);
        host.lock();
        try {
            if (resolved.getPort() == 0 && !isClosed) { // The JDK ignores this call on a closed socket.
                throw new SocketException("Can't connect to port 0");
            }
            peer = resolved;
            port.connect(TcpSockets.destination(resolved.getAddress()), resolved.getPort());
        } finally {
            unlock();
        }
    }

    /**
     * Joins a multicast group, so that the socket receives the group's datagrams to its port. Senders on other nodes
     * learn of the membership by gossip, and do not send to this node before then.
     *
     * @throws SocketException if the network has no multicast, the address is not a group, the socket is already a member,
     *     or the endpoint has joined too many groups
     */
    public void joinGroup(InetAddress group) throws SocketException {
        if (multicast.isMember(group)) {
            throw new SocketException("Already a member of group " + group.getHostAddress());
        }
        try {
            multicast.join(group, null);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    /**
     * Leaves a multicast group. Closing the socket leaves all its groups.
     *
     * @throws SocketException if the socket is not a member
     */
    public void leaveGroup(InetAddress group) throws SocketException {
        if (!multicast.isMember(group)) {
            throw new SocketException("Not a member of group " + group.getHostAddress());
        }
        multicast.leave(group, null);
    }

    /** Sets whether members on this endpoint receive the multicast that this socket sends. By default, they do. */
    public void setMulticastLoopback(boolean isOn) {
        multicast.setLoopback(isOn);
    }

    /** Sends a datagram to the {@linkplain #connect connected} peer. */
    public void send(byte[] data) throws IOException {
        InetSocketAddress remote = peer;
        if (remote == null) {
            throw new SocketException("Not connected: specify a destination address");
        }
        send(data, remote);
    }

    /**
     * Sends a datagram of up to 65,507 bytes over IPv4, or 65,527 over IPv6. Blocks while the endpoint's send queue is
     * full.
     *
     * @throws PortUnreachableException if an earlier datagram to the connected peer caused an ICMP port unreachable
     *     error; the current datagram is then not sent
     */
    public void send(byte[] data, InetSocketAddress receiver) throws IOException {
        InetSocketAddress remote = host.resolve(receiver);
        IpAddress to = TcpSockets.destination(remote.getAddress());
        host.lock();
        try {
            requireOpen();
            if (remote.getPort() == 0) {
                throw new SocketException("Can't send to port 0");
            }
            if (data.length > UdpStack.maxDatagram(to)) {
                throw new SocketException("Message too long: " + data.length + " bytes exceeds the UDP maximum of "
                        + UdpStack.maxDatagram(to));
            }
            host.awaitQueueSpace();
            requireOpen();
            requirePortReachable();
            if (!port.send(to, remote.getPort(), data)) {
                throw new NoRouteToHostException("No local address from which to reach " + remote);
            }
        } catch (InterruptedIOException e) {
            throw closedByInterrupt(e);
        } finally {
            unlock();
        }
    }

    /** Releases the stack's lock, and then leaves the groups if an interrupt has closed the port in the meantime. */
    private void unlock() {
        boolean wasClosed = isClosed;
        host.unlock();
        try {
            if (wasClosed) {
                cleanup.clean();
            }
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private void requireOpen() throws SocketException {
        if (isClosed) {
            throw new SocketException("Socket closed");
        }
        host.requireOpen();
    }

    private void requirePortReachable() throws PortUnreachableException {
        if (port.takeRefusal()) {
            throw new PortUnreachableException("UDP port unreachable: " + peer);
        }
    }

    private SocketException closedByInterrupt(InterruptedIOException cause) {
        closePort();
        return new SocketException("Closed by interrupt", cause);
    }

    /**
     * Waits for a datagram. Interrupting a virtual thread closes the socket; a platform thread keeps waiting.
     *
     * @throws SocketTimeoutException if no datagram arrives in time
     * @throws PortUnreachableException if the connected peer's port is closed
     */
    public Datagram receive(Duration timeout) throws IOException {
        Deadline deadline = host.deadline(timeout);
        host.lock();
        try {
            while (true) {
                requireOpen();
                UdpPort.Datagram next = port.poll();
                if (next != null) {
                    return new Datagram(
                            new InetSocketAddress(next.address().toInetAddress(), next.port()), next.data());
                }
                requirePortReachable();
                if (deadline.isExpired()) {
                    throw new SocketTimeoutException("Receive timed out");
                }
                awaitChange(deadline);
            }
        } finally {
            unlock();
        }
    }

    private void awaitChange(Deadline deadline) throws SocketException {
        try {
            deadline.await(host, changed);
        } catch (InterruptedIOException e) {
            throw closedByInterrupt(e);
        }
    }

    @Override
    public void close() {
        closePort();
        cleanup.clean();
    }

    private void closePort() {
        host.lock();
        try {
            isClosed = true;
            port.close();
        } finally {
            host.unlock();
        }
    }
}

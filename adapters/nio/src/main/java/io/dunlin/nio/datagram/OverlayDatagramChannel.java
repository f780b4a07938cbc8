package io.dunlin.nio.datagram;

import io.dunlin.nio.routing.Routing;
import io.dunlin.nio.select.BlockingRules;
import io.dunlin.nio.select.OverlaySelectable;
import io.dunlin.nio.select.Readiness;
import io.dunlin.nio.select.Timeout;
import io.dunlin.nio.stream.Addresses;
import io.dunlin.tcp.sockets.internal.UdpSockets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ProtocolFamily;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AlreadyConnectedException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.MembershipKey;
import java.nio.channels.NotYetConnectedException;
import java.nio.channels.SelectionKey;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A datagram channel that sends to the overlay or to the host by destination, and can receive from both. This class
 * implements the contract of {@link DatagramChannel}, with its locking and blocking, on top of a
 * non-blocking {@link DatagramTransport}. Thread-safe.
 */
public final class OverlayDatagramChannel extends DatagramChannel implements OverlaySelectable {
    private final DatagramChannel host;
    private final boolean isIpv4Only;
    private final DatagramTransport transport;
    private final BlockingRules blocking;
    private final ChannelMulticast multicast;
    private final Cleaner.Cleanable cleanup;

    // A thread that needs both locks acquires the read lock first.
    private final ReentrantLock readLock = new ReentrantLock();
    private final ReentrantLock writeLock = new ReentrantLock();
    private final ScratchBuffer readScratch = new ScratchBuffer();
    private final ScratchBuffer writeScratch = new ScratchBuffer();

    private final Object socketLock = new Object();
    private @Nullable DatagramSocket socket;

    /**
     * Opens a channel.
     *
     * @param family the protocol family, or null for both IPv4 and IPv6
     */
    public OverlayDatagramChannel(SelectorProvider provider, Routing routing, @Nullable ProtocolFamily family)
            throws IOException {
        super(provider);
        // The overlay supports IPv6 even if the host does not.
        boolean isAnyFamily = family == null || (!routing.hasHost() && family.equals(StandardProtocolFamily.INET6));
        this.host = isAnyFamily
                ? routing.host().openDatagramChannel()
                : routing.host().openDatagramChannel(family);
        host.configureBlocking(false);
        this.isIpv4Only = StandardProtocolFamily.INET.equals(family);
        this.transport = new DatagramTransport(routing, host, isIpv4Only);
        this.blocking = new BlockingRules(this, transport.readiness());
        this.multicast = new ChannelMulticast(this, routing, host, transport.binding(), isIpv4Only);
        // The socket stack would otherwise retain the ports of a dropped channel forever. The JDK closes it too.
        UdpSockets udp = routing.udp();
        this.cleanup =
                udp == null ? transport::close : udp.closeWhenUnreachable(this, routing.hasHost(), transport::close);
    }

    /** Returns a socket that owns this channel and does not expose it, like a {@link DatagramSocket} of the JDK. */
    DatagramSocketAdaptor toPlainSocket() throws IOException {
        blocking.ignorePlatformInterrupts();
        return new DatagramSocketAdaptor(this, false);
    }

    @Override
    public DatagramSocket socket() {
        synchronized (socketLock) {
            if (socket == null) {
                try {
                    socket = new DatagramSocketAdaptor(this, true);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return socket;
        }
    }

    @Override
    public Readiness readiness() {
        return transport.readiness();
    }

    DatagramTransport transport() {
        return transport;
    }

    ChannelMulticast multicast() {
        return multicast;
    }

    // ------------------------------------------------------------------ addresses and options

    @Override
    public DatagramChannel bind(@Nullable SocketAddress local) throws IOException {
        requireOpen();
        if (transport.localAddress() != null) {
            throw new AlreadyBoundException(); // The JDK checks this before the address.
        }
        transport.binding().bind(local == null ? null : check(local));
        return this;
    }

    private InetSocketAddress check(SocketAddress address) {
        return Addresses.checked(address, isIpv4Only ? StandardProtocolFamily.INET : null);
    }

    @Override
    public DatagramChannel connect(SocketAddress remote) throws IOException {
        connect(remote, false);
        return this;
    }

    void connect(SocketAddress remote, boolean mayReplacePeer) throws IOException {
        InetSocketAddress peer = check(remote);
        lockBoth();
        try {
            requireOpen();
            if (isConnected() && !mayReplacePeer) {
                throw new AlreadyConnectedException();
            }
            if (peer.getPort() == 0) {
                throw new SocketException("Can't connect to port 0");
            }
            transport.connect(peer);
        } finally {
            unlockBoth();
        }
    }

    @Override
    public DatagramChannel disconnect() throws IOException {
        lockBoth();
        try {
            if (isOpen() && isConnected()) {
                transport.disconnect();
            }
            return this;
        } finally {
            unlockBoth();
        }
    }

    @Override
    public boolean isConnected() {
        return isOpen() && transport.remoteAddress() != null;
    }

    @Override
    public @Nullable SocketAddress getLocalAddress() throws IOException {
        requireOpen();
        return transport.localAddress();
    }

    @Override
    public @Nullable SocketAddress getRemoteAddress() throws IOException {
        requireOpen();
        return transport.remoteAddress();
    }

    @Override
    public <T> DatagramChannel setOption(SocketOption<T> name, T value) throws IOException {
        if (StandardSocketOptions.IP_MULTICAST_IF.equals(name) && value instanceof NetworkInterface device) {
            requireOpen();
            multicast.setInterface(device);
            return this;
        }
        host.setOption(name, value);
        if (StandardSocketOptions.SO_RCVBUF.equals(name)) {
            transport.binding().updateReceiveBufferSize();
        } else {
            multicast.onOptionChanged(name);
        }
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> name) throws IOException {
        T value = host.getOption(name);
        NetworkInterface overlay =
                StandardSocketOptions.IP_MULTICAST_IF.equals(name) ? multicast.overlayInterface() : null;
        return overlay == null ? value : name.type().cast(overlay);
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return host.supportedOptions();
    }

    @Override
    public MembershipKey join(InetAddress group, NetworkInterface device) throws IOException {
        return multicast.join(group, device, null);
    }

    @Override
    public MembershipKey join(InetAddress group, NetworkInterface device, InetAddress source) throws IOException {
        return multicast.join(group, device, Objects.requireNonNull(source));
    }

    // ------------------------------------------------------------------ receiving

    @Override
    public @Nullable SocketAddress receive(ByteBuffer target) throws IOException {
        return receive(target, Readiness.NO_TIMEOUT);
    }

    /** Receives a datagram. In blocking mode, throws {@link SocketTimeoutException} if none arrives in time. */
    @Nullable
    InetSocketAddress receive(ByteBuffer target, long nanos) throws IOException {
        requireWritable(target);
        readLock.lock();
        try {
            blocking.begin();
            transport.binding().bindIfUnbound();
            long start = nanos == Readiness.NO_TIMEOUT ? 0 : Timeout.now();
            InetSocketAddress sender = transport.receive(target);
            while (sender == null && isBlocking()) {
                long remaining = nanos == Readiness.NO_TIMEOUT ? nanos : nanos - (Timeout.now() - start);
                if (remaining <= 0) {
                    throw new SocketTimeoutException("Receive timed out");
                }
                blocking.await(SelectionKey.OP_READ, remaining);
                sender = transport.receive(target);
            }
            return sender;
        } catch (SocketException e) {
            blocking.requireStillOpen();
            throw e;
        } finally {
            readLock.unlock();
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        Objects.requireNonNull(target);
        readLock.lock();
        try {
            requirePeer();
            requireWritable(target);
            int start = target.position();
            if (!target.hasRemaining() || receive(target) == null) {
                return 0;
            }
            // Like the JDK, report an empty datagram as the end of the stream.
            return target.position() == start ? -1 : target.position() - start;
        } finally {
            readLock.unlock();
        }
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, targets.length);
        readLock.lock();
        try {
            requirePeer();
            for (int i = offset; i < offset + length; i++) {
                requireWritable(targets[i]);
            }
            int bytes = read(readScratch.sizedFor(targets, offset, length));
            readScratch.scatter(targets, offset, length);
            return bytes;
        } finally {
            readLock.unlock();
        }
    }

    private static void requireWritable(ByteBuffer target) {
        if (target.isReadOnly()) {
            throw new IllegalArgumentException("Read-only buffer");
        }
    }

    // ------------------------------------------------------------------ sending

    @Override
    public int send(ByteBuffer data, SocketAddress receiver) throws IOException {
        Objects.requireNonNull(data);
        InetSocketAddress remote = check(receiver);
        writeLock.lock();
        try {
            blocking.begin();
            InetSocketAddress peer = transport.remoteAddress();
            if (peer != null && !peer.equals(remote)) {
                throw new AlreadyConnectedException();
            }
            if (remote.getPort() == 0) {
                transport.binding().bindIfUnbound();
                throw new SocketException("Can't send to port 0");
            }
            int start = data.position();
            // Like the JDK, a connected channel sends no empty datagrams.
            if (peer == null || data.hasRemaining()) {
                while (!transport.send(data, remote) && isBlocking()) {
                    blocking.await(SelectionKey.OP_WRITE, Readiness.NO_TIMEOUT);
                }
            }
            return data.position() - start;
        } catch (SocketException e) {
            blocking.requireStillOpen();
            throw e;
        } finally {
            writeLock.unlock();
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public int write(ByteBuffer data) throws IOException {
        Objects.requireNonNull(data);
        writeLock.lock();
        try {
            return send(data, requirePeer());
        } finally {
            writeLock.unlock();
        }
    }

    @Override
    public long write(ByteBuffer[] parts, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, parts.length);
        writeLock.lock();
        try {
            InetSocketAddress peer = requirePeer();
            int bytes = send(writeScratch.gather(parts, offset, length), peer);
            for (int i = offset; bytes > 0 && i < offset + length; i++) {
                parts[i].position(parts[i].limit());
            }
            return bytes;
        } finally {
            writeLock.unlock();
        }
    }

    // ------------------------------------------------------------------ state

    private InetSocketAddress requirePeer() throws IOException {
        blocking.begin();
        InetSocketAddress peer = transport.remoteAddress();
        if (peer == null) {
            throw new NotYetConnectedException();
        }
        return peer;
    }

    private void requireOpen() throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
    }

    private void lockBoth() {
        readLock.lock();
        writeLock.lock();
    }

    private void unlockBoth() {
        writeLock.unlock();
        readLock.unlock();
    }

    /** Waits for running operations, as the JDK does. Both ports are non-blocking in either mode. */
    @Override
    protected void implConfigureBlocking(boolean block) {
        lockBoth();
        unlockBoth();
    }

    @Override
    protected void implCloseSelectableChannel() throws IOException {
        try {
            cleanup.clean();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}

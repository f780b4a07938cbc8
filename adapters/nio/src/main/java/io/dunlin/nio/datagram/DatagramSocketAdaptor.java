package io.dunlin.nio.datagram;

import static java.net.StandardSocketOptions.SO_RCVBUF;

import io.dunlin.nio.select.Readiness;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AlreadyConnectedException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.IllegalBlockingModeException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Presents an {@link OverlayDatagramChannel} as a socket. It overrides every method, because those of the JDK's socket
 * classes call a private delegate. Thread-safe.
 */
@SuppressWarnings({"deprecation", "removal"})
final class DatagramSocketAdaptor extends MulticastSocketMethods {
    private final OverlayDatagramChannel channel;
    private final boolean exposesChannel;
    private final ReentrantLock receiveLock = new ReentrantLock();
    private final ReentrantLock sendLock = new ReentrantLock();
    private final PacketBuffers receiveBuffers = new PacketBuffers();
    private final PacketBuffers sendBuffers = new PacketBuffers();
    private volatile int timeoutMillis;

    DatagramSocketAdaptor(OverlayDatagramChannel channel, boolean exposesChannel) throws IOException {
        super(channel.multicast());
        this.channel = channel;
        this.exposesChannel = exposesChannel;
    }

    // ------------------------------------------------------------------ sending and receiving

    @Override
    public void send(DatagramPacket packet) throws IOException {
        synchronized (packet) {
            sendLock.lock();
            try {
                requireBlocking();
                channel.send(sendBuffers.contents(packet), receiver(packet));
            } catch (AlreadyConnectedException e) {
                throw new IllegalArgumentException("Connected and packet address differ", e);
            } catch (ClosedChannelException e) {
                throw new SocketException("Socket closed", e);
            } finally {
                sendLock.unlock();
            }
        }
    }

    /** Returns the packet's destination. A packet without one is addressed to the connected peer. */
    private SocketAddress receiver(DatagramPacket packet) {
        if (packet.getAddress() == null) {
            InetSocketAddress peer = channel.transport().remoteAddress();
            if (peer == null) {
                throw new IllegalArgumentException("Address not set");
            }
            packet.setSocketAddress(peer);
        }
        return packet.getSocketAddress();
    }

    @Override
    public void send(DatagramPacket packet, byte ttl) throws IOException {
        if (isClosed()) {
            throw new SocketException("Socket is closed");
        }
        synchronized (packet) {
            sendLock.lock();
            try {
                int previous = getTimeToLive();
                setTTL(ttl);
                try {
                    send(packet);
                } finally {
                    setTimeToLive(previous);
                }
            } finally {
                sendLock.unlock();
            }
        }
    }

    @Override
    public void receive(DatagramPacket packet) throws IOException {
        synchronized (packet) {
            receiveInto(packet);
        }
    }

    private void receiveInto(DatagramPacket packet) throws IOException {
        int timeout = timeoutMillis;
        long nanos = timeout == 0 ? Readiness.NO_TIMEOUT : TimeUnit.MILLISECONDS.toNanos(timeout);
        receiveLock.lock();
        try {
            requireBlocking();
            InetSocketAddress sender = channel.receive(receiveBuffers.space(packet), nanos);
            if (sender == null) {
                throw new IllegalBlockingModeException(); // Another thread has just changed the mode.
            }
            receiveBuffers.setReceivedLength(packet);
            packet.setSocketAddress(sender);
        } catch (ClosedByInterruptException e) {
            throw exposesChannel ? e : new SocketException("Closed by interrupt", e);
        } catch (ClosedChannelException e) {
            throw new SocketException("Socket closed", e);
        } finally {
            receiveLock.unlock();
        }
    }

    private void requireBlocking() throws ClosedChannelException {
        if (!channel.isOpen()) {
            throw new ClosedChannelException();
        }
        if (!channel.isBlocking()) {
            throw new IllegalBlockingModeException();
        }
    }

    // ------------------------------------------------------------------ addresses

    @Override
    public void bind(@Nullable SocketAddress local) throws SocketException {
        SocketAddress address = local == null ? null : requireInet(local);
        try {
            channel.bind(address);
        } catch (IOException | AlreadyBoundException | UnresolvedAddressException | UnsupportedAddressTypeException e) {
            throw toSocketException(e);
        }
    }

    @Override
    public void connect(@Nullable InetAddress address, int port) {
        if (address == null) {
            throw new IllegalArgumentException("Address can't be null");
        }
        try {
            connect(new InetSocketAddress(address, port));
        } catch (SocketException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void connect(@Nullable SocketAddress remote) throws SocketException {
        if (remote == null) {
            throw new IllegalArgumentException("Address can't be null");
        }
        SocketAddress address = requireInet(remote);
        try {
            channel.connect(address, true);
        } catch (ClosedChannelException e) {
            // DatagramSocket specifies that connecting a closed socket has no effect.
        } catch (IOException | UnresolvedAddressException | UnsupportedAddressTypeException e) {
            throw toSocketException(e);
        }
    }

    private static SocketAddress requireInet(SocketAddress address) {
        if (!(address instanceof InetSocketAddress)) {
            throw new UnsupportedAddressTypeException();
        }
        return address;
    }

    static SocketException toSocketException(Exception cause) {
        return switch (cause) {
            case SocketException same -> same;
            case ClosedChannelException _ -> new SocketException("Socket is closed", cause);
            case AlreadyBoundException _ -> new SocketException("Already bound", cause);
            case UnresolvedAddressException _ -> new SocketException("Unresolved address", cause);
            case UnsupportedAddressTypeException _ -> new SocketException("Unsupported address type", cause);
            default -> new SocketException(cause.getMessage(), cause);
        };
    }

    @Override
    public void disconnect() {
        try {
            channel.disconnect();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isBound() {
        return channel.transport().localAddress() != null;
    }

    @Override
    public boolean isConnected() {
        return getRemoteSocketAddress() != null;
    }

    @Override
    public @Nullable InetSocketAddress getRemoteSocketAddress() {
        return channel.transport().remoteAddress();
    }

    @Override
    public @Nullable InetAddress getInetAddress() {
        InetSocketAddress peer = getRemoteSocketAddress();
        return peer == null ? null : peer.getAddress();
    }

    @Override
    public int getPort() {
        InetSocketAddress peer = getRemoteSocketAddress();
        return peer == null ? -1 : peer.getPort();
    }

    @Override
    public @Nullable InetSocketAddress getLocalSocketAddress() {
        return isClosed() ? null : channel.transport().localAddress();
    }

    @Override
    public @Nullable InetAddress getLocalAddress() {
        return isClosed() ? null : localOrWildcard().getAddress();
    }

    @Override
    public int getLocalPort() {
        return isClosed() ? -1 : localOrWildcard().getPort();
    }

    private InetSocketAddress localOrWildcard() {
        InetSocketAddress local = channel.transport().localAddress();
        return local == null ? new InetSocketAddress(0) : local;
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isClosed() {
        return !channel.isOpen();
    }

    @Override
    public @Nullable DatagramChannel getChannel() {
        return exposesChannel ? channel : null;
    }

    // ------------------------------------------------------------------ options

    @Override
    public void setSoTimeout(int timeout) throws SocketException {
        host.setSoTimeout(timeout); // This only validates the value, because the host's socket never blocks.
        timeoutMillis = timeout;
    }

    @Override
    public void setReceiveBufferSize(int size) throws SocketException {
        if (size <= 0) {
            throw new IllegalArgumentException(
                    "Invalid receive size " + size + ": expected a positive number of bytes");
        }
        try {
            channel.setOption(SO_RCVBUF, size);
        } catch (IOException e) {
            throw toSocketException(e);
        }
    }

    @Override
    public <T> DatagramSocket setOption(SocketOption<T> name, T value) throws IOException {
        channel.setOption(name, value);
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> name) throws IOException {
        return channel.getOption(name);
    }
}

package io.dunlin.nio.datagram;

import io.dunlin.nio.routing.Routing;
import io.dunlin.nio.select.Readiness;
import io.dunlin.tcp.sockets.internal.UdpSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives datagrams on the ports of a {@link DatagramBinding} without blocking, and publishes their
 * readiness. One thread at a time may receive, and one may send. Connecting and disconnecting exclude both.
 */
final class DatagramTransport {
    /**
     * How many overlay datagrams in a row are delivered before the host is polled, which takes a system call. This
     * keeps a busy overlay port from starving the host's.
     */
    private static final int OVERLAY_BURST = 16;

    /** The maximum number of datagrams that one call discards, so that a flood cannot keep the call from returning. */
    private static final int MAX_DISCARDED = 4096;

    private final DatagramChannel host;
    private final Readiness readiness;
    private final DatagramBinding binding;

    /** Orders the calls of {@link Readiness#publish}. May be acquired while holding the socket stack's lock. */
    private final Object publishLock = new Object();

    private volatile @Nullable Connection connection;

    /** Whether the overlay had no space for the last datagram. Written by the sending thread. */
    private volatile boolean isWaitingForOverlay;

    // Confined to the receiving thread.
    private final ByteBuffer[] target = new ByteBuffer[1];
    private final ByteBuffer nothing = ByteBuffer.allocate(0);
    private int overlayRun;

    private record Connection(InetSocketAddress local, InetSocketAddress remote, boolean isOnOverlay) {}

    DatagramTransport(Routing routing, DatagramChannel host, boolean isIpv4Only) {
        this.host = host;
        this.readiness = new Readiness(routing.callerRuns());
        this.binding = new DatagramBinding(routing, host, isIpv4Only, readiness, this::publish);
        publish();
    }

    DatagramBinding binding() {
        return binding;
    }

    Readiness readiness() {
        return readiness;
    }

    @Nullable
    InetSocketAddress localAddress() {
        Connection current = connection;
        return current == null ? binding.local() : current.local();
    }

    @Nullable
    InetSocketAddress remoteAddress() {
        Connection current = connection;
        return current == null ? null : current.remote();
    }

    private void publish() {
        synchronized (publishLock) {
            UdpSocket overlay = binding.overlay();
            boolean isReadable = overlay != null
                    && (overlay.hasDatagram() || overlay.hasError() || (overlay.isClosed() && !receivesFromHost()));
            boolean isWritable = (isWaitingForOverlay || !binding.isOnHost())
                    && (overlay == null || overlay.isWritable() || overlay.isClosed());
            readiness.publish((isReadable ? SelectionKey.OP_READ : 0) | (isWritable ? SelectionKey.OP_WRITE : 0));
        }
    }

    private boolean receivesFromHost() {
        Connection current = connection;
        return binding.isOnHost() && (current == null || !current.isOnOverlay());
    }

    // ------------------------------------------------------------------ receiving

    /** Moves the next datagram into a buffer and returns its sender, or returns null if no datagram is available. */
    @Nullable
    InetSocketAddress receive(ByteBuffer buffer) throws IOException {
        InetSocketAddress sender = overlayRun < OVERLAY_BURST ? receiveFromOverlay(buffer) : null;
        if (sender != null) {
            overlayRun++;
            return sender;
        }
        overlayRun = 0;
        sender = binding.isOnHost() ? receiveFromHost(buffer) : null;
        return sender == null ? receiveFromOverlay(buffer) : sender;
    }

    private @Nullable InetSocketAddress receiveFromOverlay(ByteBuffer buffer) throws IOException {
        UdpSocket overlay = binding.overlay();
        if (overlay == null) {
            return null;
        }
        if (!receivesFromHost()) {
            overlay.requireOpen();
        }
        int start = buffer.position();
        for (int i = 0; i < MAX_DISCARDED && (overlay.hasDatagram() || overlay.hasError()); i++) {
            int bytes;
            target[0] = buffer;
            try {
                bytes = overlay.receive(target, 0, 1);
            } finally {
                target[0] = nothing;
                publish();
            }
            if (bytes != UdpSocket.WOULD_BLOCK
                    && binding.accepts(true, overlay.sender().getAddress())) {
                return overlay.sender();
            }
            buffer.position(start);
        }
        return null;
    }

    private @Nullable InetSocketAddress receiveFromHost(ByteBuffer buffer) throws IOException {
        if (!receivesFromHost()) {
            discardFromHost();
            return null;
        }
        int start = buffer.position();
        for (int i = 0; i < MAX_DISCARDED; i++) {
            var sender = (InetSocketAddress) host.receive(buffer);
            if (sender == null || binding.accepts(false, sender.getAddress())) {
                return sender;
            }
            buffer.position(start);
        }
        return null;
    }

    /** Discards the datagrams that the kernel has queued while the channel was connected to a peer on the overlay. */
    private void discardFromHost() throws IOException {
        int discarded = 0;
        while (discarded < MAX_DISCARDED && host.receive(nothing) != null) {
            discarded++;
        }
    }

    // ------------------------------------------------------------------ sending

    /** Sends a datagram, and returns false if there is no space for it. */
    boolean send(ByteBuffer data, InetSocketAddress remote) throws IOException {
        Connection current = connection;
        if (current == null ? binding.routesToOverlay(remote) : current.isOnOverlay()) {
            boolean isSent = binding.prepareOverlay(remote.getAddress()).send(data, remote) != UdpSocket.WOULD_BLOCK;
            setWaitingForOverlay(!isSent);
            return isSent;
        }
        setWaitingForOverlay(false);
        binding.prepareHost(remote);
        return host.send(data, remote) > 0 || !data.hasRemaining();
    }

    /** Lets only the network that may be full report OP_WRITE, because the other one would make a selector spin. */
    private void setWaitingForOverlay(boolean isWaiting) {
        if (isWaiting != isWaitingForOverlay) {
            isWaitingForOverlay = isWaiting;
            readiness.maskHost(isWaiting ? SelectionKey.OP_WRITE : 0);
            publish();
        } else if (isWaiting) {
            publish();
        }
    }

    // ------------------------------------------------------------------ connecting

    /** Connects to a peer, replacing the current peer if there is one. */
    void connect(InetSocketAddress remote) throws IOException {
        if (binding.routesToOverlay(remote)) {
            UdpSocket overlay = binding.prepareOverlay(remote.getAddress());
            InetAddress source = overlay.connect(remote);
            host.disconnect();
            connection = new Connection(new InetSocketAddress(source, overlay.localPort()), remote, true);
        } else {
            binding.prepareHost(remote);
            if (host.isConnected()) {
                host.socket().connect(remote); // Unlike the channel, its socket can replace the peer.
            } else {
                host.connect(remote);
            }
            UdpSocket overlay = binding.overlay();
            if (overlay != null) {
                overlay.refuseAll();
            }
            connection = new Connection(binding.hostAddress(), remote, false);
        }
        publish();
    }

    void disconnect() throws IOException {
        if (binding.isOnHost() && !receivesFromHost()) {
            discardFromHost();
        }
        connection = null;
        UdpSocket overlay = binding.overlay();
        if (overlay != null) {
            overlay.disconnect();
        }
        publish();
        host.disconnect();
    }

    /** Closes both ports and ends all waits. */
    void close() {
        try {
            try {
                readiness.close();
            } finally {
                binding.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.dunlin.nio.datagram;

import static java.net.StandardSocketOptions.SO_RCVBUF;
import static java.net.StandardSocketOptions.SO_REUSEADDR;
import static java.net.StandardSocketOptions.SO_REUSEPORT;

import io.dunlin.nio.routing.HostFirewall;
import io.dunlin.nio.routing.ListenerBinder;
import io.dunlin.nio.routing.ListenerPorts;
import io.dunlin.nio.routing.Routing;
import io.dunlin.nio.select.Readiness;
import io.dunlin.tcp.Loopback;
import io.dunlin.tcp.sockets.internal.MulticastState;
import io.dunlin.tcp.sockets.internal.UdpSocket;
import io.dunlin.tcp.sockets.internal.UdpSockets;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The ports of one datagram channel: at most one on the overlay, and at most one on the host. Thread-safe.
 *
 * <p>Binding opens the ports on which the channel listens. A port on the other network is opened by the first datagram
 * to that network, and accepts only {@linkplain KnownPeers replies} unless the channel is a client, which is one that
 * has specified neither a local address nor a port. From the host's networks, a datagram that is not a reply must also
 * pass the {@link HostFirewall}.
 */
final class DatagramBinding {
    private static final InetAddress ANY_IPV4 = IpAddress.parse("0.0.0.0").toInetAddress();

    private final Routing routing;
    private final DatagramChannel host;
    private final boolean isIpv4Only;
    private final Readiness readiness;
    private final Runnable changed;
    private final MulticastRoute multicastRoute;
    private final @Nullable MulticastState multicast;

    /** The destinations on the host whose datagrams the firewall would refuse if they were not replies. */
    private final KnownPeers contacted = new KnownPeers();

    // Written while holding this object's monitor.
    private volatile @Nullable InetSocketAddress local;
    private volatile @Nullable UdpSocket overlay;
    private volatile boolean isOnHost;
    private volatile int hostPort;
    private volatile @Nullable KnownPeers overlayPeers;
    private volatile @Nullable KnownPeers hostPeers;
    private boolean isClient;
    private boolean hasHostGroup;
    private boolean hasOverlayGroup;
    private boolean isClosed;

    /**
     * Creates an unbound binding.
     *
     * @param host an unbound, non-blocking channel of the JDK, which also stores the options
     * @param changed called when a port is opened, and when the state of the overlay port changes
     */
    DatagramBinding(Routing routing, DatagramChannel host, boolean isIpv4Only, Readiness readiness, Runnable changed) {
        this.routing = routing;
        this.host = host;
        this.isIpv4Only = isIpv4Only;
        this.readiness = readiness;
        this.changed = changed;
        this.multicastRoute = new MulticastRoute(routing);
        UdpSockets udp = routing.udp();
        this.multicast = udp == null ? null : udp.newMulticastState();
    }

    MulticastRoute multicastRoute() {
        return multicastRoute;
    }

    /** Returns the memberships and options that apply to the overlay port, once there is one. */
    MulticastState multicast() {
        return Objects.requireNonNull(multicast, "the overlay carries no UDP");
    }

    /** Returns the bound address, or null if the channel is not bound. */
    @Nullable
    InetSocketAddress local() {
        return local;
    }

    /** Returns the overlay port, or null if there is none. */
    @Nullable
    UdpSocket overlay() {
        return overlay;
    }

    boolean isOnHost() {
        return isOnHost;
    }

    /** Returns whether a datagram that arrived on the given network may be delivered. */
    boolean accepts(boolean isFromOverlay, InetAddress sender) {
        if (!isFromOverlay && routing.isOverlay(sender)) {
            return false; // The program would mistake this datagram for authenticated traffic of the overlay.
        }
        KnownPeers peers = isFromOverlay ? overlayPeers : hostPeers;
        if (peers != null && !peers.accepts(sender)) {
            return false;
        }
        return isFromOverlay
                || sender.isLoopbackAddress()
                || contacted.contains(sender)
                || routing.firewall().admitDatagram(hostPort, sender);
    }

    /** Returns whether a datagram to the given destination uses the overlay. */
    boolean routesToOverlay(InetSocketAddress remote) {
        InetAddress address = remote.getAddress();
        if (routing.isOverlay(address) || multicastRoute.usesOverlay(address, local)) {
            return true;
        }
        // A wildcard socket that is kept off the host remains reachable over loopback from the same endpoint.
        return !routing.listensOnHost()
                && (address.isAnyLocalAddress() || (address.isLoopbackAddress() && Loopback.is(IpAddress.of(address))))
                && routing.sockets().udpSockets().isBound(remote);
    }

    // ------------------------------------------------------------------ binding

    /** Binds the given address, or the wildcard address and a free port if it is null. */
    synchronized void bind(@Nullable InetSocketAddress address) throws IOException {
        requireOpen();
        if (local != null) {
            throw new AlreadyBoundException();
        }
        InetSocketAddress wanted = address == null ? wildcard(0) : address;
        boolean isWildcard = wanted.getAddress().isAnyLocalAddress();
        isClient = isWildcard && wanted.getPort() == 0;
        Routing.Side side = listenerSide(wanted);
        boolean isOverlayDown = routing.hasHost() && routing.isOverlayDown();
        if (isOverlayDown && isClient && side == Routing.Side.OVERLAY) {
            local = bindHost(wanted, true);
            return;
        }
        var ports = new Ports();
        local = ListenerBinder.bindUdp(routing, side, wanted, ports).local();
        if (ports.opened != null) {
            use(ports.opened);
        }
    }

    private Routing.Side listenerSide(InetSocketAddress wanted) {
        if (routing.isShared()) {
            return Routing.Side.HOST;
        }
        InetAddress address = wanted.getAddress();
        if (address.isAnyLocalAddress()) {
            return hasHostGroup ? Routing.Side.BOTH : routing.listenerSide(wanted);
        }
        if (!multicastRoute.isOnBothNetworks(address)) {
            return routing.listenerSide(wanted);
        }
        // A port for a group is useless on the host until the channel joins there, but broadcasts need no membership.
        boolean needsHost = address.isMulticastAddress() ? hasHostGroup : routing.listensOnHost();
        return needsHost ? Routing.Side.BOTH : Routing.Side.OVERLAY;
    }

    private final class Ports implements ListenerPorts {
        private @Nullable UdpSocket opened;

        @Override
        public int bindOverlay(InetSocketAddress wanted) throws IOException {
            opened = openOverlay(wanted);
            return opened.localPort();
        }

        @Override
        public void unbindOverlay() throws IOException {
            Objects.requireNonNull(opened).close();
            opened = null;
        }

        @Override
        public InetSocketAddress bindHost(InetSocketAddress wanted) throws IOException {
            return DatagramBinding.this.bindHost(wanted, false);
        }

        @Override
        public boolean reusesPort() throws IOException {
            return false; // The overlay shares UDP ports itself.
        }
    }

    private InetSocketAddress wildcard(int port) {
        return isIpv4Only ? new InetSocketAddress(ANY_IPV4, port) : new InetSocketAddress(port);
    }

    private InetSocketAddress bindHost(InetSocketAddress address, boolean isForRepliesOnly) throws IOException {
        host.bind(address);
        hostPeers = isForRepliesOnly ? new KnownPeers() : null;
        hostPort = hostAddress().getPort();
        isOnHost = true;
        readiness.attachHost(host);
        changed.run();
        return hostAddress();
    }

    /** Returns the current local address of the port on the host, which must be bound. */
    InetSocketAddress hostAddress() throws IOException {
        return (InetSocketAddress) Objects.requireNonNull(host.getLocalAddress());
    }

    private UdpSocket openOverlay(InetSocketAddress address) throws IOException {
        // As in the JDK, the IPv4 wildcard includes IPv6 unless the channel was opened for IPv4 only.
        InetAddress own = address.getAddress().isAnyLocalAddress() && !isIpv4Only ? null : address.getAddress();
        int receiveBufferSize = receiveBufferSize();
        UdpSocket opened =
                routing.sockets().udpSockets().bind(own, address.getPort(), sharesPort(), multicast(), changed);
        opened.setReceiveBufferSize(receiveBufferSize);
        return opened;
    }

    private boolean sharesPort() throws IOException {
        return host.getOption(SO_REUSEADDR)
                || (host.supportedOptions().contains(SO_REUSEPORT) && host.getOption(SO_REUSEPORT));
    }

    private void use(UdpSocket opened) {
        overlay = opened;
        changed.run();
    }

    /** Linux reserves twice the size that the JDK reports, to allow for its overhead per datagram. */
    private int receiveBufferSize() throws IOException {
        return Math.clamp(2L * host.getOption(SO_RCVBUF), 0, 1 << 26);
    }

    /** Applies the current value of SO_RCVBUF to the overlay port. */
    synchronized void updateReceiveBufferSize() throws IOException {
        UdpSocket current = overlay;
        if (current != null) {
            current.setReceiveBufferSize(receiveBufferSize());
        }
    }

    /** Binds the wildcard address and a free port, unless the channel is already bound. */
    void bindIfUnbound() throws IOException {
        if (local == null) {
            synchronized (this) {
                if (local == null) {
                    bind(null);
                }
            }
        }
    }

    // ------------------------------------------------------------------ ports for sending

    /** Returns the overlay port, which is opened if necessary, and lets it accept replies from the destination. */
    UdpSocket prepareOverlay(InetAddress destination) throws IOException {
        UdpSocket current = overlay;
        if (current == null) {
            current = addOverlayPort();
        }
        KnownPeers peers = overlayPeers;
        if (peers != null) {
            peers.add(destination, routing.sockets().udpSockets());
        }
        return current;
    }

    private synchronized UdpSocket addOverlayPort() throws IOException {
        bindIfUnbound();
        requireOpen();
        UdpSocket current = overlay;
        if (current == null) {
            try {
                current = openOverlay(
                        wildcard(isClient ? Objects.requireNonNull(local).getPort() : 0));
            } catch (BindException taken) {
                current = openOverlay(wildcard(0));
            }
            overlayPeers = isClient ? null : new KnownPeers();
            use(current);
        }
        return current;
    }

    /**
     * Binds the port on the host if necessary, and lets it accept replies from the destination.
     *
     * @throws SocketException if the firewall forbids the destination
     */
    void prepareHost(InetSocketAddress remote) throws IOException {
        if (!isOnHost) {
            addHostPort();
        }
        InetAddress destination = remote.getAddress();
        routing.checkDatagram(hostPort, remote);
        if (!destination.isLoopbackAddress() && !routing.firewall().wouldAdmitDatagram(hostPort, destination)) {
            contacted.remember(destination);
        }
        KnownPeers peers = hostPeers;
        if (peers != null) {
            peers.add(destination, routing.sockets().udpSockets());
        }
    }

    private synchronized void addHostPort() throws IOException {
        requireOpen();
        if (hasOverlayGroup) {
            bindIfUnbound();
        }
        InetSocketAddress bound = local;
        if (bound == null) {
            isClient = true;
            local = bindHost(wildcard(0), false);
        } else if (!isOnHost) {
            // A fixed port is not taken from other programs on the host, unless the channel is willing to share it.
            boolean keepsPort = isClient || sharesPort();
            try {
                bindHost(wildcard(keepsPort ? bound.getPort() : 0), !isClient);
            } catch (BindException taken) {
                bindHost(wildcard(0), !isClient);
            }
        }
    }

    /**
     * Makes a channel on the wildcard address or on a group's address listen on the host, now or when it is bound,
     * because it has joined a multicast group there.
     */
    synchronized void prepareForHostGroup() throws IOException {
        requireOpen();
        hasHostGroup = true;
        InetSocketAddress bound = local;
        if (bound == null || !canReceiveMulticast(bound.getAddress())) {
            return;
        }
        if (!isOnHost) {
            bindHost(bound, false);
        } else if (hostAddress().getPort() != bound.getPort()) {
            throw new SocketException("Cannot receive multicast on port " + bound.getPort()
                    + ": this socket already sends from port " + hostAddress().getPort()
                    + " of the host. Join the group before sending, or set SO_REUSEADDR");
        }
        hostPeers = null;
    }

    /** Does for the overlay what {@link #prepareForHostGroup} does for the host. */
    synchronized void prepareForOverlayGroup() throws IOException {
        requireOpen();
        hasOverlayGroup = true;
        InetSocketAddress bound = local;
        if (overlay == null && bound != null && canReceiveMulticast(bound.getAddress())) {
            use(openOverlay(bound));
        }
    }

    private static boolean canReceiveMulticast(InetAddress bound) {
        return bound.isAnyLocalAddress() || bound.isMulticastAddress();
    }

    private void requireOpen() throws ClosedChannelException {
        if (isClosed) {
            throw new ClosedChannelException();
        }
    }

    /** Closes both ports, and leaves all groups. */
    synchronized void close() throws IOException {
        isClosed = true;
        UdpSocket current = overlay;
        if (current != null) {
            current.close();
        }
        if (multicast != null) {
            multicast.close();
        }
        host.close();
    }
}

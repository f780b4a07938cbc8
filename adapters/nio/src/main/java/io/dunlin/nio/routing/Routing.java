package io.dunlin.nio.routing;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.tcp.sockets.internal.CallerRuns;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.tcp.sockets.internal.UdpSockets;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides whether a socket of any API uses the overlay network, the host's network or both. Immutable. */
public final class Routing {
    /** The networks on which a local address is bound. */
    public enum Side {
        OVERLAY,
        HOST,
        BOTH
    }

    static final InetAddress IPV4_LOOPBACK = IpAddress.parse("127.0.0.1").toInetAddress();

    private final Stack stack;
    private final SelectorProvider host;

    /** Null if every address belongs to the overlay. */
    private final @Nullable Predicate<InetAddress> overlay;

    private final boolean listensOnHost;
    private final HostFirewall firewall;
    private final @Nullable SharedAddress shared;

    /** The overlay's socket stack, which with a {@link SharedAddress} starts after the channels, or never. */
    private record Stack(Supplier<SocketStack> sockets, CallerRuns callerRuns, Supplier<Supervisor> supervisor) {
        static Stack of(SocketStack sockets) {
            Objects.requireNonNull(sockets, "sockets");
            return new Stack(() -> sockets, sockets.callerRuns(), sockets::supervisor);
        }
    }

    private Routing(
            Stack stack,
            SelectorProvider host,
            @Nullable Predicate<InetAddress> overlay,
            boolean listensOnHost,
            HostFirewall firewall) {
        this.stack = stack;
        this.host = host;
        this.overlay = overlay;
        this.listensOnHost = listensOnHost;
        this.firewall = firewall;
        this.shared = firewall.sharedAddress().orElse(null);
    }

    /** Returns the rules under which every IP address, including loopback, belongs to the overlay. */
    public static Routing overlayOnly(SocketStack sockets) {
        return new Routing(Stack.of(sockets), SelectorProvider.provider(), null, false, HostFirewall.NONE);
    }

    /** Returns the rules under which every address that fails the predicate belongs to the host. */
    public static Routing withHost(
            SocketStack sockets,
            SelectorProvider host,
            Predicate<InetAddress> overlay,
            boolean listensOnHost,
            HostFirewall firewall) {
        return new Routing(Stack.of(sockets), host, overlay, listensOnHost, firewall);
    }

    /** Returns the rules of a firewall that has a {@link SharedAddress}. */
    public static Routing shared(SelectorProvider host, HostFirewall firewall) {
        SharedAddress shared = firewall.sharedAddress().orElseThrow();
        var stack = new Stack(() -> shared.sockets().orElseThrow(), new LateCallerRuns(shared), shared::supervisor);
        return new Routing(stack, host, _ -> false, true, firewall);
    }

    /** Returns rules like {@link #overlayOnly} that keep this object's provider of selectors. */
    public Routing withoutHost() {
        return new Routing(stack, host, null, false, HostFirewall.NONE);
    }

    /** Returns the socket stack. With a {@link SharedAddress}, it exists only after a socket has been routed to it. */
    public SocketStack sockets() {
        return stack.sockets().get();
    }

    public CallerRuns callerRuns() {
        return stack.callerRuns();
    }

    public Supervisor supervisor() {
        return stack.supervisor().get();
    }

    /** Returns whether the overlay has not started, or has been closed. */
    public boolean isOverlayDown() {
        return (shared != null && shared.sockets().isEmpty()) || sockets().isClosed();
    }

    /** Returns the overlay's UDP, or null if all UDP stays on the host. */
    public @Nullable UdpSockets udp() {
        return shared == null ? sockets().udpSockets() : null;
    }

    /** Starts the overlay, if it has waited for a TCP listener such as this. */
    void prepareListener(InetSocketAddress local) {
        if (shared != null && !local.getAddress().isLoopbackAddress()) {
            shared.prepareListener();
        }
    }

    /** Returns the provider of the host's channels, pipes and selectors. */
    public SelectorProvider host() {
        return host;
    }

    public HostFirewall firewall() {
        return firewall;
    }

    /** Returns whether any IP traffic may use the host's network. */
    public boolean hasHost() {
        return overlay != null;
    }

    /** Returns whether every listener on the wildcard address also listens on all addresses of the host. */
    public boolean listensOnHost() {
        return listensOnHost;
    }

    /** Returns whether the endpoint has a {@link SharedAddress}, so that no address belongs to the overlay. */
    public boolean isShared() {
        return shared != null;
    }

    /** Returns whether an address belongs to the overlay. */
    public boolean isOverlay(InetAddress address) {
        return overlay == null || overlay.test(address);
    }

    /**
     * Returns whether a TCP connection to a resolved address uses the overlay. This includes a connection to loopback
     * if its port belongs to a wildcard listener that is kept off the host.
     */
    public boolean connectsOnOverlay(InetSocketAddress remote) {
        InetAddress address = remote.getAddress();
        if (isOverlay(address)) {
            return true;
        }
        return !listensOnHost
                && (address.isLoopbackAddress() || address.isAnyLocalAddress())
                && sockets().tcpSockets().isListeningOnWildcard(remote.getPort());
    }

    /** Returns whether a TCP client holds a local address on the overlay until it connects. */
    public boolean bindsClientOnOverlay(InetAddress local) {
        return local.isAnyLocalAddress() ? !hasHost() : isOverlay(local);
    }

    /**
     * Decides how a TCP client of any API connects.
     *
     * <ol>
     *   <li>The wildcard address stands for loopback. The JDK would use {@code getLocalHost()}, which under the agent is
     *       on the overlay, and does not reach the host's other processes.
     *   <li>The destination {@linkplain #connectsOnOverlay chooses the network}. One on the host must pass the firewall.
     *       A {@link SharedAddress} makes both decisions itself, and may need time for that.
     *   <li>A client that is bound elsewhere keeps its port, but not its address. Only a connection from an address of
     *       the host to one of the overlay is refused.
     * </ol>
     *
     * @param remote a resolved address
     * @param bound the client's binding, or null if it is unbound
     * @throws SocketException if the firewall or the binding rules out the destination
     */
    public PendingRoute connect(InetSocketAddress remote, ConnectRoute.@Nullable Binding bound) throws SocketException {
        InetAddress address = remote.getAddress();
        boolean isIpv4 = address instanceof Inet4Address;
        InetSocketAddress destination = address.isAnyLocalAddress()
                ? new InetSocketAddress(isIpv4 ? IPV4_LOOPBACK : InetAddress.getLoopbackAddress(), remote.getPort())
                : remote;
        if (shared == null || destination.getAddress().isLoopbackAddress()) {
            return PendingRoute.of(byAddress(destination, bound));
        }
        var route = new PendingRoute(
                choice -> new ConnectRoute(
                        choice.isOverlay(),
                        choice.target(),
                        choice.isOverlay() ? onOverlay(choice.target(), bound).moved() : null,
                        destination),
                shared::nanoTime);
        shared.choose(destination, route);
        return route;
    }

    private ConnectRoute byAddress(InetSocketAddress destination, ConnectRoute.@Nullable Binding bound)
            throws SocketException {
        boolean isBoundOnOverlay =
                bound != null && bindsClientOnOverlay(bound.requested().getAddress());
        if (!connectsOnOverlay(destination)) {
            firewall.checkDestination(0, destination);
            return new ConnectRoute(false, destination, isBoundOnOverlay ? bound : null);
        }
        if (!isOverlay(destination.getAddress())) {
            // The overlay's stack has no IPv4 loopback address except 127.0.0.1, so the others are mapped to it.
            boolean isAlias = destination.getAddress() instanceof Inet4Address
                    && !destination.getAddress().equals(IPV4_LOOPBACK);
            return onOverlay(
                    isAlias ? new InetSocketAddress(IPV4_LOOPBACK, destination.getPort()) : destination, bound);
        }
        if (bound != null
                && !isBoundOnOverlay
                && !bound.requested().getAddress().isAnyLocalAddress()) {
            throw new BindException("Cannot connect to the overlay address " + destination + " from the host address "
                    + bound.requested().getAddress().getHostAddress()
                    + ": bind to the wildcard address or the overlay address, or not at all");
        }
        return onOverlay(destination, isBoundOnOverlay ? null : bound);
    }

    /** The host has chosen an ephemeral port without knowing the overlay's connections, so it may have to be replaced. */
    private ConnectRoute onOverlay(InetSocketAddress destination, ConnectRoute.@Nullable Binding moved) {
        if (moved != null
                && moved.requested().getPort() == 0
                && sockets().tcpSockets().hasConnection(moved.port(), destination)) {
            return new ConnectRoute(true, destination, new ConnectRoute.Binding(moved.requested(), 0));
        }
        return new ConnectRoute(true, destination, moved);
    }

    /** Returns whether {@link #connect} may keep a connection to a resolved address off the host, or report it. */
    public boolean intercepts(InetSocketAddress remote) {
        return shared != null || connectsOnOverlay(remote) || firewall.isWatched(remote.getAddress());
    }

    /** Throws if the firewall does not let the host carry a datagram from a local port to a destination. */
    public void checkDatagram(int sourcePort, InetSocketAddress destination) throws SocketException {
        firewall.checkDestination(sourcePort, destination);
    }

    /** Returns where a listener on the given local address listens. */
    public Side listenerSide(InetSocketAddress local) {
        if (local.getAddress().isAnyLocalAddress()) {
            return exposure(local.getPort()) == HostFirewall.Exposure.NONE ? Side.OVERLAY : Side.BOTH;
        }
        if (shared != null && shared.address().equals(local.getAddress())) {
            return Side.BOTH;
        }
        return isOverlay(local.getAddress()) ? Side.OVERLAY : Side.HOST;
    }

    private HostFirewall.Exposure exposure(int port) {
        return listensOnHost ? HostFirewall.Exposure.ALL : firewall.exposure(port);
    }

    boolean isForLoopbackOnly(InetSocketAddress local) {
        return local.getAddress().isAnyLocalAddress() && exposure(local.getPort()) == HostFirewall.Exposure.LOOPBACK;
    }

    /**
     * Returns whether the program gets a connection that the host has accepted. If not, the caller must {@linkplain HostFirewall#dismiss dismiss} it. A
     * connection with an overlay address at either end is never admitted, because the program would mistake it for
     * authenticated traffic of the overlay.
     */
    public <T> boolean admitConnection(
            InetSocketAddress local, InetSocketAddress remote, T connection, HostFirewall.Shutdown<T> shutdown) {
        InetAddress client = remote.getAddress();
        if (isOverlay(local.getAddress()) || isOverlay(client)) {
            return false;
        }
        // A mesh's proxy passes outsiders on from 127.0.0.6, but to the address that they have called.
        if (client.isLoopbackAddress() && local.getAddress().isLoopbackAddress()) {
            return true;
        }
        if (shared != null && shared.isInternal(local.getPort(), remote)) {
            return false;
        }
        boolean isAdmitted = firewall.admitConnection(local.getPort(), client, connection, shutdown);
        if (isAdmitted && shared != null) {
            shared.onHostConnection(local.getPort(), remote, connection);
        }
        return isAdmitted;
    }
}

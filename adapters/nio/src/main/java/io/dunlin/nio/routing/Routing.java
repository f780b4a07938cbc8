package io.dunlin.nio.routing;

import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides whether a channel uses the overlay network, the host's network or both. Immutable. */
public final class Routing {
    /** The networks on which a local address is bound. */
    public enum Side {
        OVERLAY,
        HOST,
        BOTH
    }

    private static final InetAddress IPV4_LOOPBACK =
            IpAddress.parse("127.0.0.1").toInetAddress();

    private final SocketHost sockets;
    private final SelectorProvider host;

    /** Null if every address belongs to the overlay. */
    private final @Nullable Predicate<InetAddress> overlay;

    private final boolean listensOnHost;
    private final HostFirewall firewall;

    private Routing(
            SocketHost sockets,
            SelectorProvider host,
            @Nullable Predicate<InetAddress> overlay,
            boolean listensOnHost,
            HostFirewall firewall) {
        this.sockets = Objects.requireNonNull(sockets, "sockets");
        this.host = host;
        this.overlay = overlay;
        this.listensOnHost = listensOnHost;
        this.firewall = firewall;
    }

    /** Returns the rules under which every IP address, including loopback, belongs to the overlay. */
    public static Routing overlayOnly(SocketHost sockets) {
        return new Routing(sockets, SelectorProvider.provider(), null, false, HostFirewall.NONE);
    }

    /** Returns the rules under which every address that fails the predicate belongs to the host. */
    public static Routing withHost(
            SocketHost sockets,
            SelectorProvider host,
            Predicate<InetAddress> overlay,
            boolean listensOnHost,
            HostFirewall firewall) {
        return new Routing(sockets, host, overlay, listensOnHost, firewall);
    }

    /** Returns rules like {@link #overlayOnly} that keep this object's provider of selectors. */
    public Routing withoutHost() {
        return new Routing(sockets, host, null, false, HostFirewall.NONE);
    }

    public SocketHost sockets() {
        return sockets;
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
                && sockets.tcpSockets().isListeningOnWildcard(remote.getPort());
    }

    /** Returns where a listener on the given local address listens. */
    public Side listenerSide(InetSocketAddress local) {
        if (local.getAddress().isAnyLocalAddress()) {
            return exposure(local.getPort()) == HostFirewall.Exposure.NONE ? Side.OVERLAY : Side.BOTH;
        }
        return isOverlay(local.getAddress()) ? Side.OVERLAY : Side.HOST;
    }

    private HostFirewall.Exposure exposure(int port) {
        return listensOnHost ? HostFirewall.Exposure.ALL : firewall.exposure(port);
    }

    /** Returns the address that a TCP listener binds on the host when the program binds the given one. */
    public InetSocketAddress hostAddress(InetSocketAddress local) {
        return isForLoopbackOnly(local) ? new InetSocketAddress(IPV4_LOOPBACK, local.getPort()) : local;
    }

    private boolean isForLoopbackOnly(InetSocketAddress local) {
        return local.getAddress().isAnyLocalAddress() && exposure(local.getPort()) == HostFirewall.Exposure.LOOPBACK;
    }

    /**
     * Handles the host's refusal of a wildcard listener's port. A listener that wanted only loopback then listens only on
     * the overlay, so that several programs on a host can have the same port.
     *
     * @throws BindException if the listener needs the host's port
     */
    public void onHostRefused(InetSocketAddress local, BindException cause) throws BindException {
        if (isForLoopbackOnly(local)) {
            firewall.onLoopbackUnavailable(local.getPort(), cause);
            return;
        }
        String advice = listensOnHost
                ? "; to listen on the overlay network only, use listen=overlay or bind the overlay address"
                : "";
        var explained =
                new BindException(cause.getMessage() + " (port " + local.getPort() + " on the host" + advice + ")");
        explained.initCause(cause);
        throw explained;
    }

    /**
     * Returns whether the program gets a connection that the host has accepted. If not, the caller must close it. A
     * connection with an overlay address at either end is never admitted, because the program would mistake it for
     * authenticated traffic of the overlay.
     */
    public <T> boolean admitConnection(
            InetSocketAddress local, InetAddress client, T connection, HostFirewall.Shutdown<T> shutdown) {
        if (isOverlay(local.getAddress()) || isOverlay(client)) {
            return false;
        }
        return client.isLoopbackAddress() || firewall.admitConnection(local.getPort(), client, connection, shutdown);
    }
}

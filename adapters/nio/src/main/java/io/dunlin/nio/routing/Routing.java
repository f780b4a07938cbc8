package io.dunlin.nio.routing;

import io.dunlin.tcp.sockets.SocketHost;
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

    private final SocketHost sockets;
    private final SelectorProvider host;

    /** Null if every address belongs to the overlay. */
    private final @Nullable Predicate<InetAddress> overlay;

    private final boolean listensOnHost;

    private Routing(
            SocketHost sockets,
            SelectorProvider host,
            @Nullable Predicate<InetAddress> overlay,
            boolean listensOnHost) {
        this.sockets = Objects.requireNonNull(sockets, "sockets");
        this.host = host;
        this.overlay = overlay;
        this.listensOnHost = listensOnHost;
    }

    /** Returns the rules under which every IP address, including loopback, belongs to the overlay. */
    public static Routing overlayOnly(SocketHost sockets) {
        return new Routing(sockets, SelectorProvider.provider(), null, false);
    }

    /** Returns the rules under which every address that fails the predicate belongs to the host. */
    public static Routing withHost(
            SocketHost sockets, SelectorProvider host, Predicate<InetAddress> overlay, boolean listensOnHost) {
        return new Routing(sockets, host, overlay, listensOnHost);
    }

    /** Returns rules like {@link #overlayOnly} that keep this object's provider of selectors. */
    public Routing withoutHost() {
        return new Routing(sockets, host, null, false);
    }

    public SocketHost sockets() {
        return sockets;
    }

    /** Returns the provider of the host's channels, pipes and selectors. */
    public SelectorProvider host() {
        return host;
    }

    /** Returns whether any IP traffic may use the host's network. */
    public boolean hasHost() {
        return overlay != null;
    }

    /** Returns whether a listener on the wildcard address also listens on the host. */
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
    public Side listenerSide(InetAddress local) {
        if (local.isAnyLocalAddress()) {
            return listensOnHost ? Side.BOTH : Side.OVERLAY;
        }
        return isOverlay(local) ? Side.OVERLAY : Side.HOST;
    }

    /** Returns the exception to throw when the host refuses the port of a wildcard listener. */
    public static BindException hostRefused(BindException cause, int port) {
        var explained = new BindException(
                cause.getMessage() + " (port " + port
                        + " on the host; to listen on the overlay network only, use listen=overlay or bind the overlay address)");
        explained.initCause(cause);
        return explained;
    }
}

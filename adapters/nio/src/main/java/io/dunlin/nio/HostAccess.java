package io.dunlin.nio;

import io.dunlin.nio.routing.HostFirewall;
import io.dunlin.nio.routing.Routing;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.net.InetAddress;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Lets a provider's channels use the host's network as well as the overlay network. Immutable.
 *
 * <p>Each channel chooses its network when it binds or connects. An overlay address is reached only through the
 * overlay, even if the endpoint has been closed. Any other address, including loopback, is reached through a channel of
 * the JDK. A listener on the wildcard address accepts connections only from the overlay, unless
 * {@link #withWildcardOnHost} opens it to the host.
 */
public final class HostAccess {
    private final Predicate<InetAddress> isOverlay;
    private final boolean listensOnHost;

    private HostAccess(Predicate<InetAddress> isOverlay, boolean listensOnHost) {
        this.isOverlay = isOverlay;
        this.listensOnHost = listensOnHost;
    }

    /**
     * Returns access to every address outside the overlay network, through the system-wide default providers.
     *
     * @param isOverlay tests whether an address is in the overlay's subnets. It must be thread-safe and must not block
     */
    public static HostAccess except(Predicate<InetAddress> isOverlay) {
        return new HostAccess(Objects.requireNonNull(isOverlay, "isOverlay"), false);
    }

    /**
     * Returns a copy that specifies whether a listener on the wildcard address also listens on the host, where no
     * access rule guards it. By default it does not, and connections from the same endpoint to that port on loopback still reach the listener.
     */
    public HostAccess withWildcardOnHost(boolean listensOnHost) {
        return new HostAccess(isOverlay, listensOnHost);
    }

    Routing routing(SocketStack sockets) {
        return Routing.withHost(sockets, SelectorProvider.provider(), isOverlay, listensOnHost, HostFirewall.NONE);
    }
}

package io.dunlin.nio;

import io.dunlin.nio.datagram.OverlayDatagramChannel;
import io.dunlin.nio.routing.Routing;
import io.dunlin.nio.select.OverlaySelector;
import io.dunlin.nio.stream.OverlayServerSocketChannel;
import io.dunlin.nio.stream.OverlaySocketChannel;
import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.io.IOException;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.nio.channels.Channel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Opens selectable channels on an endpoint of an overlay network. Thread-safe.
 *
 * <p>The channels can be registered only with the selectors of this class. Those selectors also accept the JDK's own
 * channels, so one thread can wait for both. Pipes and UNIX domain sockets are always the JDK's.
 */
public final class OverlaySelectorProvider extends SelectorProvider {
    private final Routing routing;

    OverlaySelectorProvider(Routing routing) {
        this.routing = routing;
    }

    /** Returns a provider whose IP channels all use the given socket stack, even for loopback addresses. */
    public static OverlaySelectorProvider of(SocketHost sockets) {
        return new OverlaySelectorProvider(Routing.overlayOnly(SocketStack.of(sockets)));
    }

    /** Returns a provider whose IP channels choose between the socket stack and the host when they bind or connect. */
    public static OverlaySelectorProvider of(SocketHost sockets, HostAccess access) {
        return new OverlaySelectorProvider(access.routing(SocketStack.of(sockets)));
    }

    /**
     * Returns a provider that follows the agent's rules. Applications cannot call this method.
     *
     * @since 0.7.0
     */
    @SuppressWarnings("exports")
    public static OverlaySelectorProvider routedBy(Routing routing) {
        return new OverlaySelectorProvider(routing);
    }

    @Override
    public AbstractSelector openSelector() throws IOException {
        return new OverlaySelector(this, routing.host().openSelector(), routing.callerRuns());
    }

    @Override
    public SocketChannel openSocketChannel() throws IOException {
        return new OverlaySocketChannel(this, routing, null);
    }

    @Override
    public SocketChannel openSocketChannel(ProtocolFamily family) throws IOException {
        return family.equals(StandardProtocolFamily.UNIX)
                ? routing.host().openSocketChannel(family)
                : new OverlaySocketChannel(this, routing, family);
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() throws IOException {
        return new OverlayServerSocketChannel(this, routing, null);
    }

    @Override
    public ServerSocketChannel openServerSocketChannel(ProtocolFamily family) throws IOException {
        return family.equals(StandardProtocolFamily.UNIX)
                ? routing.host().openServerSocketChannel(family)
                : new OverlayServerSocketChannel(this, routing, family);
    }

    @Override
    public Pipe openPipe() throws IOException {
        return routing.host().openPipe();
    }

    @Override
    public @Nullable Channel inheritedChannel() throws IOException {
        return routing.host().inheritedChannel();
    }

    @Override
    public DatagramChannel openDatagramChannel() throws IOException {
        return new OverlayDatagramChannel(this, routing, null);
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) throws IOException {
        return new OverlayDatagramChannel(this, routing, Objects.requireNonNull(family, "family"));
    }
}

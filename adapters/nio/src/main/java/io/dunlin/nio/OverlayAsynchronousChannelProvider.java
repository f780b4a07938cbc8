package io.dunlin.nio;

import io.dunlin.nio.async.ChannelGroup;
import io.dunlin.nio.async.Networks;
import io.dunlin.nio.async.RoutedServerChannel;
import io.dunlin.nio.async.RoutedSocketChannel;
import io.dunlin.nio.routing.Routing;
import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.io.IOException;
import java.nio.channels.AsynchronousChannelGroup;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.IllegalChannelGroupException;
import java.nio.channels.spi.AsynchronousChannelProvider;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Opens asynchronous TCP channels on an endpoint of an overlay network. Thread-safe.
 *
 * <p>A channel belongs to the provider of its group, so code that accepts an {@link AsynchronousChannelGroup} uses the
 * overlay if it is given one of this provider's groups. The handlers of overlay and host channels run in the same
 * threads of that group.
 */
public final class OverlayAsynchronousChannelProvider extends AsynchronousChannelProvider {
    private final Networks networks;
    private final ChannelGroup defaultGroup;

    private OverlayAsynchronousChannelProvider(Routing routing, AsynchronousChannelProvider host) {
        this.networks = new Networks(routing, new OverlaySelectorProvider(routing.withoutHost()), host);
        this.defaultGroup = ChannelGroup.createDefault(this, networks);
    }

    /** Returns a provider whose channels all use the given socket stack, even for loopback addresses. */
    public static OverlayAsynchronousChannelProvider of(SocketHost sockets) {
        return new OverlayAsynchronousChannelProvider(
                Routing.overlayOnly(SocketStack.of(sockets)), AsynchronousChannelProvider.provider());
    }

    /** Returns a provider whose channels choose between the socket stack and the host when they bind or connect. */
    public static OverlayAsynchronousChannelProvider of(SocketHost sockets, HostAccess access) {
        return new OverlayAsynchronousChannelProvider(
                access.routing(SocketStack.of(sockets)), AsynchronousChannelProvider.provider());
    }

    /**
     * Returns a provider that follows the agent's rules. Applications cannot call this method.
     *
     * @since 0.7.0
     */
    @SuppressWarnings("exports")
    public static OverlayAsynchronousChannelProvider routedBy(Routing routing, AsynchronousChannelProvider host) {
        return new OverlayAsynchronousChannelProvider(routing, host);
    }

    @Override
    public AsynchronousChannelGroup openAsynchronousChannelGroup(int threads, ThreadFactory threadFactory)
            throws IOException {
        return ChannelGroup.around(
                this, networks, networks.host().openAsynchronousChannelGroup(threads, threadFactory));
    }

    @Override
    public AsynchronousChannelGroup openAsynchronousChannelGroup(ExecutorService executor, int initialSize)
            throws IOException {
        return ChannelGroup.around(this, networks, networks.host().openAsynchronousChannelGroup(executor, initialSize));
    }

    @Override
    public AsynchronousServerSocketChannel openAsynchronousServerSocketChannel(@Nullable AsynchronousChannelGroup group)
            throws IOException {
        return RoutedServerChannel.open(own(group));
    }

    @Override
    public AsynchronousSocketChannel openAsynchronousSocketChannel(@Nullable AsynchronousChannelGroup group)
            throws IOException {
        return RoutedSocketChannel.open(own(group));
    }

    private ChannelGroup own(@Nullable AsynchronousChannelGroup group) {
        if (group == null) {
            return defaultGroup;
        }
        if (group instanceof ChannelGroup own && equals(group.provider())) {
            return own;
        }
        throw new IllegalChannelGroupException();
    }
}

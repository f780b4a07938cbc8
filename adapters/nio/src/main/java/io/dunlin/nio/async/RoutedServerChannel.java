package io.dunlin.nio.async;

import io.dunlin.nio.routing.Routing;
import io.dunlin.nio.stream.Addresses;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.AcceptPendingException;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.CompletionHandler;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.ShutdownChannelGroupException;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous server channel that listens on the overlay, on the host or on both, depending on its address. It
 * always owns a channel of the JDK, which stores the options and does all of the work if it is bound to loopback.
 * Thread-safe.
 */
public final class RoutedServerChannel extends AsynchronousServerSocketChannel {
    private static final int MAX_BIND_ATTEMPTS = 16;

    private final ChannelGroup group;
    private final OperationSlot accepts;

    // Written while holding the lock.
    private final Object lock = new Object();
    private final RecordedOptions options = new RecordedOptions();
    private volatile AsynchronousServerSocketChannel host;
    private volatile @Nullable Listener listener;

    /**
     * The state of a channel whose accepts are not left to the JDK. It has at least one of the two networks.
     *
     * @param local the address that the program sees, which may be wider than the one that is bound on the host
     */
    private record Listener(
            SocketAddress local,
            @Nullable OverlayPort overlay,
            @Nullable HostAcceptor host) {}

    private record OverlayPort(ServerSocketChannel channel, Poller.Watch watch) {}

    private RoutedServerChannel(ChannelGroup group) throws IOException {
        super(group.provider());
        this.group = group;
        this.host = openHost();
        this.accepts = new OperationSlot(this, group.poller(), "Accepting", AcceptPendingException::new);
    }

    /** Opens an unbound channel. */
    public static RoutedServerChannel open(ChannelGroup group) throws IOException {
        var channel = new RoutedServerChannel(group);
        group.add(channel);
        return channel;
    }

    private AsynchronousServerSocketChannel openHost() throws IOException {
        return group.networks().host().openAsynchronousServerSocketChannel(group.host());
    }

    // ------------------------------------------------------------------ binding

    @Override
    public AsynchronousServerSocketChannel bind(@Nullable SocketAddress local, int backlog) throws IOException {
        InetSocketAddress address = local == null ? new InetSocketAddress(0) : Addresses.checked(local, null);
        Routing routing = group.networks().routing();
        Routing.Side side = routing.listenerSide(address);
        synchronized (lock) {
            if (getLocalAddress() != null) {
                throw new AlreadyBoundException();
            }
            if (side == Routing.Side.OVERLAY) {
                listen(bindOverlay(address, backlog));
            } else if (side == Routing.Side.HOST || routing.sockets().isClosed()) {
                host.bind(routing.hostAddress(address), backlog);
                if (!hostAddress().getAddress().isLoopbackAddress()) {
                    listener = new Listener(hostAddress(), null, new HostAcceptor(host, accepts::retry));
                }
            } else {
                listen(address.getPort() == 0 ? bindBothToFreePort(address, backlog) : bindBoth(address, backlog));
            }
        }
        if (listener == null) {
            group.remove(this); // The JDK's channel is what keeps the group from terminating.
        }
        return this;
    }

    private ServerSocketChannel bindBoth(InetSocketAddress address, int backlog) throws IOException {
        ServerSocketChannel overlay = bindOverlay(address, backlog);
        Routing routing = group.networks().routing();
        try {
            try {
                host.bind(routing.hostAddress(address), backlog);
            } catch (BindException refused) {
                routing.onHostRefused(address, refused);
            }
            return overlay;
        } catch (IOException e) {
            overlay.close();
            throw e;
        }
    }

    /** Returns the address of the JDK's channel, which must be bound. */
    private InetSocketAddress hostAddress() throws IOException {
        return (InetSocketAddress) Objects.requireNonNull(host.getLocalAddress());
    }

    /** Lets the kernel choose ports until one is also free on the overlay. */
    private ServerSocketChannel bindBothToFreePort(InetSocketAddress address, int backlog) throws IOException {
        for (int attempt = 1; ; attempt++) {
            host.bind(group.networks().routing().hostAddress(address), backlog);
            try {
                return bindOverlay(
                        new InetSocketAddress(
                                address.getAddress(), hostAddress().getPort()),
                        backlog);
            } catch (IOException e) {
                AsynchronousServerSocketChannel bound = host;
                try (bound) {
                    host = openHost();
                    options.applyTo(host);
                }
                if (!(e instanceof BindException) || attempt == MAX_BIND_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private ServerSocketChannel bindOverlay(InetSocketAddress address, int backlog) throws IOException {
        ServerSocketChannel overlay = group.networks().overlay().openServerSocketChannel();
        try {
            options.applyTo(overlay);
            overlay.bind(address, backlog).configureBlocking(false);
            return overlay;
        } catch (IOException | RuntimeException e) {
            overlay.close();
            throw e;
        }
    }

    /** Starts to accept on the overlay, and also on the host if the JDK's channel is bound. */
    private void listen(ServerSocketChannel overlay) throws IOException {
        boolean isOnHost = host.getLocalAddress() != null;
        listener = new Listener(
                isOnHost && hostAddress().getAddress().isAnyLocalAddress()
                        ? hostAddress()
                        : Objects.requireNonNull(overlay.getLocalAddress()),
                new OverlayPort(overlay, group.poller().watch(overlay, _ -> accepts.retry())),
                isOnHost ? new HostAcceptor(host, accepts::retry) : null);
    }

    // ------------------------------------------------------------------ accepting

    @Override
    public <A extends @Nullable Object> void accept(
            A attachment, CompletionHandler<AsynchronousSocketChannel, ? super A> handler) {
        Listener current = listener;
        if (current == null) {
            host.accept(attachment, handler);
        } else {
            accept(current, Completion.indirect(group, attachment, handler));
        }
    }

    @Override
    public Future<AsynchronousSocketChannel> accept() {
        Listener current = listener;
        if (current == null) {
            return host.accept();
        }
        var completion = new Completion.ToFuture<AsynchronousSocketChannel>(this, accepts::disable);
        accept(current, completion);
        return completion.future();
    }

    private void accept(Listener current, Completion<AsynchronousSocketChannel> completion) {
        if (isOpen()) {
            accepts.start(own -> tryAccept(current, own), 0, completion);
        } else {
            completion.finish(null, new ClosedChannelException());
        }
    }

    private boolean tryAccept(Listener current, Completion<AsynchronousSocketChannel> completion) throws IOException {
        HostAcceptor acceptor = current.host();
        AsynchronousSocketChannel accepted = acceptor == null ? null : acceptFromHost(acceptor);
        OverlayPort overlay = current.overlay();
        // A listener on both networks keeps serving the host after the endpoint is closed.
        if (accepted == null
                && overlay != null
                && (acceptor == null || !group.networks().routing().sockets().isClosed())) {
            accepted = acceptFromOverlay(overlay);
        }
        if (accepted != null && group.isShutdown()) {
            accepted.close();
            throw new IOException(new ShutdownChannelGroupException());
        }
        completion.result = accepted;
        return accepted != null;
    }

    private @Nullable AsynchronousSocketChannel acceptFromHost(HostAcceptor acceptor) throws IOException {
        Routing routing = group.networks().routing();
        for (var accepted = acceptor.poll(); accepted != null; accepted = acceptor.poll()) {
            var here = (InetSocketAddress) Objects.requireNonNull(accepted.getLocalAddress());
            var client = (InetSocketAddress) Objects.requireNonNull(accepted.getRemoteAddress());
            if (routing.admitConnection(
                    here,
                    client.getAddress(),
                    accepted,
                    each -> each.shutdownInput().shutdownOutput())) {
                return accepted;
            }
            accepted.close();
        }
        return null;
    }

    private @Nullable AsynchronousSocketChannel acceptFromOverlay(OverlayPort overlay) throws IOException {
        SocketChannel accepted = overlay.channel().accept();
        if (accepted == null) {
            overlay.watch().arm(SelectionKey.OP_ACCEPT);
            return null;
        }
        var connection = new OverlayConnection(group, accepted);
        try {
            group.add(connection);
        } catch (ShutdownChannelGroupException e) {
            throw new IOException(e);
        }
        return connection;
    }

    // ------------------------------------------------------------------ state

    @Override
    public @Nullable SocketAddress getLocalAddress() throws IOException {
        synchronized (lock) {
            SocketAddress onHost = host.getLocalAddress(); // This call also fails if the channel is closed.
            Listener current = listener;
            return current == null ? onHost : current.local();
        }
    }

    @Override
    public <T> AsynchronousServerSocketChannel setOption(SocketOption<T> name, T value) throws IOException {
        synchronized (lock) {
            host.setOption(name, value);
            options.put(name, value);
            Listener current = listener;
            if (current != null && current.overlay() != null) {
                options.applyTo(current.overlay().channel());
            }
            return this;
        }
    }

    @Override
    public <T> T getOption(SocketOption<T> name) throws IOException {
        synchronized (lock) {
            return host.getOption(name);
        }
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return host.supportedOptions();
    }

    @Override
    public boolean isOpen() {
        AsynchronousServerSocketChannel seen = host;
        // If the JDK's channel has just been replaced, the old one is closed but this channel is not.
        return seen.isOpen() || host.isOpen();
    }

    @Override
    public void close() throws IOException {
        try {
            synchronized (lock) {
                host.close();
            }
            Listener current = listener;
            if (current != null) {
                if (current.overlay() != null) {
                    current.overlay().channel().close();
                }
                if (current.host() != null) {
                    current.host().close();
                }
                accepts.retry();
            }
        } finally {
            group.remove(this);
        }
    }

    @Override
    public String toString() {
        Listener current = listener;
        return current == null || current.overlay() == null || current.host() != null
                ? host.toString()
                : "Asynchronous" + current.overlay().channel();
    }
}

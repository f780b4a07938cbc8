package io.dunlin.nio.async;

import io.dunlin.nio.routing.ListenerBinder;
import io.dunlin.nio.routing.ListenerPorts;
import io.dunlin.nio.routing.RecordedOptions;
import io.dunlin.nio.routing.RefusedClient;
import io.dunlin.nio.routing.Routing;
import io.dunlin.nio.stream.Addresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.AcceptPendingException;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.Channels;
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
    private final ChannelGroup group;
    private final AsynchronousServerSocketChannel host;
    private final OperationSlot accepts;

    // Written while holding the lock.
    private final Object lock = new Object();
    private final RecordedOptions options = new RecordedOptions();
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
        this.host = group.networks().host().openAsynchronousServerSocketChannel(group.host());
        this.accepts = new OperationSlot(this, group.poller(), "Accepting", AcceptPendingException::new);
    }

    /** Opens an unbound channel. */
    public static RoutedServerChannel open(ChannelGroup group) throws IOException {
        var channel = new RoutedServerChannel(group);
        group.add(channel);
        return channel;
    }

    // ------------------------------------------------------------------ binding

    @Override
    public AsynchronousServerSocketChannel bind(@Nullable SocketAddress local, int backlog) throws IOException {
        InetSocketAddress address = local == null ? new InetSocketAddress(0) : Addresses.checked(local, null);
        synchronized (lock) {
            if (getLocalAddress() != null) {
                throw new AlreadyBoundException();
            }
            var ports = new Ports(backlog);
            ListenerBinder.Bound bound = ListenerBinder.bindTcp(group.networks().routing(), address, ports);
            ServerSocketChannel overlay = ports.overlay;
            if (overlay != null || !bound.local().getAddress().isLoopbackAddress()) {
                listener = new Listener(
                        bound.local(),
                        overlay == null
                                ? null
                                : new OverlayPort(overlay, group.poller().watch(overlay, _ -> accepts.retry())),
                        bound.side() == Routing.Side.OVERLAY ? null : new HostAcceptor(host, accepts::retry));
            }
        }
        if (listener == null) {
            group.remove(this); // The JDK's channel is what keeps the group from terminating.
        }
        return this;
    }

    private final class Ports implements ListenerPorts {
        private final int backlog;
        private @Nullable ServerSocketChannel overlay;

        Ports(int backlog) {
            this.backlog = backlog;
        }

        @Override
        public int bindOverlay(InetSocketAddress wanted) throws IOException {
            overlay = openOverlay(wanted, backlog);
            return overlay.socket().getLocalPort();
        }

        @Override
        public void unbindOverlay() throws IOException {
            Objects.requireNonNull(overlay).close();
            overlay = null;
        }

        @Override
        public InetSocketAddress bindHost(InetSocketAddress wanted) throws IOException {
            return (InetSocketAddress)
                    Objects.requireNonNull(host.bind(wanted, backlog).getLocalAddress());
        }

        @Override
        public boolean reusesPort() throws IOException {
            return host.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT)
                    && host.getOption(StandardSocketOptions.SO_REUSEPORT);
        }
    }

    private ServerSocketChannel openOverlay(InetSocketAddress address, int backlog) throws IOException {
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
                && (acceptor == null || !group.networks().routing().isOverlayDown())) {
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
                    here, client, accepted, each -> each.shutdownInput().shutdownOutput())) {
                return accepted;
            }
            routing.firewall()
                    .dismiss(new RefusedClient(
                            here,
                            client,
                            Channels.newInputStream(accepted),
                            Channels.newOutputStream(accepted),
                            accepted));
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
        return host.isOpen();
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

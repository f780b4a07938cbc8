package io.dunlin.nio.async;

import io.dunlin.nio.routing.ConnectRoute;
import io.dunlin.nio.routing.PendingRoute;
import io.dunlin.nio.routing.RecordedOptions;
import io.dunlin.nio.routing.Routing;
import io.dunlin.nio.stream.Addresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.CompletionHandler;
import java.nio.channels.ConnectionPendingException;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous socket channel that chooses its network when it connects, and from then on only delegates. Until
 * then it is an unconnected channel of the JDK, which validates the options and rejects reads and writes. Thread-safe.
 */
public final class RoutedSocketChannel extends AsynchronousSocketChannel {
    /** Passes on the result of a connection that began after {@code connect} had returned. */
    private static final CompletionHandler<Void, Completion<Void>> FORWARD = new CompletionHandler<>() {
        @Override
        public void completed(Void result, Completion<Void> completion) {
            completion.deliver();
        }

        @Override
        public void failed(Throwable failure, Completion<Void> completion) {
            completion.failure = failure;
            completion.deliver();
        }
    };

    private final ChannelGroup group;
    private final Routing routing;
    private volatile AsynchronousSocketChannel delegate;

    // Guarded by the lock.
    private final Object lock = new Object();
    private final RecordedOptions options = new RecordedOptions();
    private boolean hasChosen;
    private @Nullable PendingRoute pending;
    private @Nullable InetSocketAddress reported;

    private ConnectRoute.@Nullable Binding bound;

    /** The channel that holds the bound port, if that port is on the overlay. */
    private @Nullable SocketChannel boundOverlay;

    private RoutedSocketChannel(ChannelGroup group, AsynchronousSocketChannel host) {
        super(group.provider());
        this.group = group;
        this.routing = group.networks().routing();
        this.delegate = host;
    }

    /** Opens an unconnected channel. */
    public static RoutedSocketChannel open(ChannelGroup group) throws IOException {
        var channel =
                new RoutedSocketChannel(group, group.networks().host().openAsynchronousSocketChannel(group.host()));
        group.add(channel);
        return channel;
    }

    @Override
    public AsynchronousSocketChannel bind(@Nullable SocketAddress local) throws IOException {
        synchronized (lock) {
            if (hasChosen || !isOpen()) {
                delegate.bind(local);
                return this;
            }
            if (pending != null) {
                throw new ConnectionPendingException();
            }
            if (bound != null) {
                throw new AlreadyBoundException();
            }
            InetSocketAddress address = local == null ? new InetSocketAddress(0) : Addresses.checked(local, null);
            if (routing.bindsClientOnOverlay(address.getAddress())) {
                boundOverlay = openOverlay(address);
            } else {
                delegate.bind(address);
            }
            bound = new ConnectRoute.Binding(
                    address, ((InetSocketAddress) Objects.requireNonNull(getLocalAddress())).getPort());
            return this;
        }
    }

    private SocketChannel openOverlay(@Nullable InetSocketAddress local) throws IOException {
        SocketChannel opened = group.networks().overlay().openSocketChannel();
        try {
            options.applyTo(opened);
            return local == null ? opened : opened.bind(local);
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    @Override
    public <A extends @Nullable Object> void connect(
            SocketAddress remote, A attachment, CompletionHandler<Void, ? super A> handler) {
        Completion<Void> early = Completion.<Void, A>of(group, attachment, handler);
        try {
            PendingRoute route = request(remote);
            if (route == null || route.isDone()) {
                SocketAddress destination = route == null ? remote : choose(route);
                delegate.connect(destination, attachment, handler);
            } else {
                connectLater(route, early);
            }
        } catch (IOException e) {
            early.finish(null, e);
        } finally {
            leaveIfChosen();
        }
    }

    @Override
    public Future<Void> connect(SocketAddress remote) {
        try {
            PendingRoute route = request(remote);
            if (route == null || route.isDone()) {
                SocketAddress destination = route == null ? remote : choose(route);
                return delegate.connect(destination);
            }
            var completion = new Completion.ToFuture<Void>(this, () -> {});
            connectLater(route, completion);
            return completion.future();
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        } finally {
            leaveIfChosen();
        }
    }

    private void connectLater(PendingRoute route, Completion<Void> completion) {
        route.whenDone(() -> {
            try {
                SocketAddress destination = choose(route);
                delegate.connect(destination, completion, FORWARD);
            } catch (IOException | RuntimeException e) {
                FORWARD.failed(e, completion);
            } finally {
                leaveIfChosen();
            }
        });
    }

    /** Once the network is chosen, the delegate is what keeps the group from terminating. */
    private void leaveIfChosen() {
        synchronized (lock) {
            if (!hasChosen) {
                return;
            }
        }
        group.remove(this);
    }

    /** Asks for the route, or returns null if the delegate must reject the call. A failure closes the channel. */
    private @Nullable PendingRoute request(SocketAddress remote) throws IOException {
        synchronized (lock) {
            if (hasChosen || !isOpen()) {
                return null;
            }
            if (pending != null) {
                throw new ConnectionPendingException();
            }
            InetSocketAddress requested = Addresses.checked(remote, null);
            try {
                pending = routing.connect(requested, bound);
                return pending;
            } catch (IOException e) {
                hasChosen = true;
                closeBoth();
                throw e;
            }
        }
    }

    /** Chooses the network, and returns the address to connect to. A failure closes the channel. */
    private SocketAddress choose(PendingRoute decided) throws IOException {
        synchronized (lock) {
            hasChosen = true;
            try {
                ConnectRoute route = decided.get();
                if (!isOpen()) {
                    throw new AsynchronousCloseException();
                }
                follow(route);
                reported = route.reported();
                return route.destination();
            } catch (IOException e) {
                closeBoth();
                throw e;
            }
        }
    }

    private void follow(ConnectRoute route) throws IOException {
        AsynchronousSocketChannel host = delegate;
        if (route.moved() != null && boundOverlay != null) {
            boundOverlay.close();
            boundOverlay = null;
        }
        if (!route.isOverlay()) {
            route.carryPortOver(port -> host.bind(new InetSocketAddress(port)));
            return;
        }
        SocketChannel overlay = boundOverlay == null ? openOverlay(null) : boundOverlay;
        boundOverlay = overlay;
        options.applyTo(overlay);
        route.carryPortOver(port -> overlay.bind(new InetSocketAddress(port)));
        var connection = new OverlayConnection(group, overlay);
        group.addSuccessor(connection);
        delegate = connection;
        boundOverlay = null;
        host.close();
    }

    @Override
    public @Nullable SocketAddress getLocalAddress() throws IOException {
        synchronized (lock) {
            return boundOverlay == null ? delegate.getLocalAddress() : boundOverlay.getLocalAddress();
        }
    }

    @Override
    public <T> AsynchronousSocketChannel setOption(SocketOption<T> name, T value) throws IOException {
        synchronized (lock) {
            delegate.setOption(name, value);
            if (!hasChosen) {
                options.put(name, value);
            }
            return this;
        }
    }

    @Override
    public <T> T getOption(SocketOption<T> name) throws IOException {
        synchronized (lock) {
            return delegate.getOption(name);
        }
    }

    @Override
    public boolean isOpen() {
        AsynchronousSocketChannel seen = delegate;
        // If the delegate has just been replaced, the old one is closed but this channel is not.
        return seen.isOpen() || delegate.isOpen();
    }

    @Override
    public void close() throws IOException {
        try {
            PendingRoute route;
            synchronized (lock) {
                route = pending;
                if (!hasChosen) {
                    closeBoth();
                }
            }
            if (route != null) {
                route.cancel();
            }
            delegate.close();
        } finally {
            group.remove(this);
        }
    }

    private void closeBoth() throws IOException {
        try {
            if (boundOverlay != null) {
                boundOverlay.close();
            }
        } finally {
            delegate.close();
        }
    }

    // ------------------------------------------------------------------ plain delegation

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return delegate.supportedOptions();
    }

    @Override
    public @Nullable SocketAddress getRemoteAddress() throws IOException {
        synchronized (lock) {
            SocketAddress actual = delegate.getRemoteAddress();
            return actual == null || reported == null ? actual : reported;
        }
    }

    @Override
    public AsynchronousSocketChannel shutdownInput() throws IOException {
        delegate.shutdownInput();
        return this;
    }

    @Override
    public AsynchronousSocketChannel shutdownOutput() throws IOException {
        delegate.shutdownOutput();
        return this;
    }

    @Override
    public Future<Integer> read(ByteBuffer target) {
        return delegate.read(target);
    }

    @Override
    public <A extends @Nullable Object> void read(
            ByteBuffer target,
            long timeout,
            TimeUnit unit,
            A attachment,
            CompletionHandler<Integer, ? super A> handler) {
        delegate.read(target, timeout, unit, attachment, handler);
    }

    @Override
    public <A extends @Nullable Object> void read(
            ByteBuffer[] targets,
            int offset,
            int length,
            long timeout,
            TimeUnit unit,
            A attachment,
            CompletionHandler<Long, ? super A> handler) {
        delegate.read(targets, offset, length, timeout, unit, attachment, handler);
    }

    @Override
    public Future<Integer> write(ByteBuffer source) {
        return delegate.write(source);
    }

    @Override
    public <A extends @Nullable Object> void write(
            ByteBuffer source,
            long timeout,
            TimeUnit unit,
            A attachment,
            CompletionHandler<Integer, ? super A> handler) {
        delegate.write(source, timeout, unit, attachment, handler);
    }

    @Override
    public <A extends @Nullable Object> void write(
            ByteBuffer[] sources,
            int offset,
            int length,
            long timeout,
            TimeUnit unit,
            A attachment,
            CompletionHandler<Long, ? super A> handler) {
        delegate.write(sources, offset, length, timeout, unit, attachment, handler);
    }

    @Override
    public String toString() {
        return delegate.toString();
    }
}

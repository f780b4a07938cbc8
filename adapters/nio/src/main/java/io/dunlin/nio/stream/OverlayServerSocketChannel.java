package io.dunlin.nio.stream;

import static java.nio.channels.SelectionKey.OP_ACCEPT;
import static java.util.Objects.requireNonNull;

import io.dunlin.nio.routing.ListenerBinder;
import io.dunlin.nio.routing.ListenerPorts;
import io.dunlin.nio.routing.RecordedOptions;
import io.dunlin.nio.routing.RefusedClient;
import io.dunlin.nio.routing.Routing;
import io.dunlin.nio.select.BlockingRules;
import io.dunlin.nio.select.OverlaySelectable;
import io.dunlin.nio.select.Readiness;
import io.dunlin.nio.select.Timeout;
import io.dunlin.tcp.sockets.internal.NonBlockingListener;
import io.dunlin.tcp.sockets.internal.NonBlockingSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.IllegalBlockingModeException;
import java.nio.channels.NotYetBoundException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A listening TCP channel on the overlay, on the host or on both, depending on the address that it binds. The JDK's
 * channel is always non-blocking, so that one thread can wait for both networks. Thread-safe.
 */
public final class OverlayServerSocketChannel extends ServerSocketChannel implements OverlaySelectable {
    private static final int DEFAULT_BACKLOG = 50;

    private final Routing routing;
    private final @Nullable ProtocolFamily family;
    private final Readiness readiness;
    private final BlockingRules blocking;

    private final ExtraOptions extras = new ExtraOptions();
    private final Set<SocketOption<?>> supportedOptions;
    private final ReentrantLock acceptLock = new ReentrantLock();
    private final Object stateLock = new Object();

    // Written under the state lock.

    /** Null if the channel is on the overlay only. */
    private volatile @Nullable ServerSocketChannel host;

    /** Null until it is needed, because an overlay with a shared address starts with the first bind. */
    private volatile @Nullable NonBlockingListener overlay;

    private final RecordedOptions options = new RecordedOptions();
    private volatile @Nullable InetSocketAddress local;
    private @Nullable ServerSocket view;

    /** Whether the socket stack has been closed under the channel. */
    private volatile boolean isOverlayStopped;

    /** Whether the host is asked first, so that a busy overlay cannot starve it. Guarded by the accept lock. */
    private boolean isHostNext;

    /** The connection that {@link #screenHost} has accepted for the program. */
    private final AtomicReference<@Nullable SocketChannel> screened = new AtomicReference<>();

    /** Opens an unbound channel of the given family, or of the JDK's default family if it is null. */
    public OverlayServerSocketChannel(SelectorProvider provider, Routing routing, @Nullable ProtocolFamily family)
            throws IOException {
        super(provider);
        Addresses.requireInternet(family);
        this.routing = routing;
        this.family = family;
        this.readiness = new Readiness(routing.callerRuns());
        this.blocking = new BlockingRules(this, readiness);

        if (routing.hasHost()) {
            SelectorProvider jdk = routing.host();
            ServerSocketChannel opened =
                    family == null ? jdk.openServerSocketChannel() : jdk.openServerSocketChannel(family);
            this.host = opened;
            this.supportedOptions = opened.supportedOptions();
        } else {
            this.supportedOptions = ExtraOptions.ofServer(overlay().supportedOptions());
        }
    }

    @Override
    public Readiness readiness() {
        return readiness;
    }

    /** Returns the overlay's listener, and creates it if necessary. The caller holds the state lock. */
    private NonBlockingListener overlay() throws IOException {
        NonBlockingListener current = overlay;
        if (current == null) {
            current = new NonBlockingListener(routing.sockets(), this::onOverlayChange);
            options.applyTo(current::setOption, current.supportedOptions()::contains);
            overlay = current;
        }
        return current;
    }

    private void onOverlayChange() {
        NonBlockingListener listener = requireNonNull(overlay);
        isOverlayStopped = listener.isStopped();
        readiness.publish(listener.hasPending() || isDead() ? OP_ACCEPT : 0);
    }

    /** Returns whether no network is left on which a connection could arrive. */
    private boolean isDead() {
        return isOverlayStopped && host == null;
    }

    // ------------------------------------------------------------------ binding

    @Override
    public ServerSocketChannel bind(@Nullable SocketAddress address, int backlog) throws IOException {
        synchronized (stateLock) {
            requireOpen();
            if (local != null) {
                throw new AlreadyBoundException();
            }
            InetSocketAddress wanted = Addresses.local(address, family);
            int capacity = backlog < 1 ? DEFAULT_BACKLOG : backlog;
            ListenerBinder.Bound bound = ListenerBinder.bindTcp(routing, wanted, new Ports(capacity));
            local = bound.local();
            if (bound.side() == Routing.Side.OVERLAY) {
                leaveHost();
            } else {
                if (routing.isShared()) {
                    readiness.screenHost(this::screenHost);
                }
                readiness.attachHost(requireNonNull(host));
            }
        }
        return this;
    }

    private void leaveHost() throws IOException {
        ServerSocketChannel onHost = host;
        host = null;
        if (onHost != null) {
            onHost.close();
        }
    }

    private final class Ports implements ListenerPorts {
        private final int backlog;

        Ports(int backlog) {
            this.backlog = backlog;
        }

        @Override
        public int bindOverlay(InetSocketAddress wanted) throws IOException {
            return overlay().listen(wanted, backlog);
        }

        @Override
        public void unbindOverlay() throws IOException {
            overlay().stop();
        }

        @Override
        public InetSocketAddress bindHost(InetSocketAddress wanted) throws IOException {
            ServerSocketChannel onHost = requireNonNull(host);
            onHost.configureBlocking(false);
            return (InetSocketAddress)
                    requireNonNull(onHost.bind(wanted, backlog).getLocalAddress());
        }

        @Override
        public boolean reusesPort() throws IOException {
            return extras.get(StandardSocketOptions.SO_REUSEPORT);
        }
    }

    /** Returns the bound address, even after the channel has been closed. */
    @Nullable
    InetSocketAddress local() {
        return local;
    }

    @Override
    public @Nullable SocketAddress getLocalAddress() throws IOException {
        requireOpen();
        return local;
    }

    // ------------------------------------------------------------------ accepting

    @Override
    public @Nullable SocketChannel accept() throws IOException {
        return accept(0);
    }

    /** Accepts a connection. A timeout other than 0 requires blocking mode. */
    @Nullable
    SocketChannel accept(int timeoutMillis) throws IOException {
        acceptLock.lock();
        try {
            if (timeoutMillis != 0 && !isBlocking()) {
                throw new IllegalBlockingModeException();
            }
            requireOpen();
            if (local == null) {
                throw new NotYetBoundException();
            }
            return isBlocking() ? awaitConnection(timeoutMillis) : poll();
        } finally {
            acceptLock.unlock();
        }
    }

    private SocketChannel awaitConnection(int timeoutMillis) throws IOException {
        long deadline = Timeout.deadline(timeoutMillis);
        SocketChannel accepted = null;
        try {
            blocking.begin();
            while ((accepted = poll()) == null) {
                blocking.await(OP_ACCEPT, Timeout.remaining(timeoutMillis, deadline, "Accept timed out"));
            }
            return accepted;
        } finally {
            endAccept(accepted);
        }
    }

    private void endAccept(@Nullable SocketChannel accepted) throws IOException {
        try {
            blocking.end(accepted != null);
        } catch (IOException e) {
            if (accepted != null) {
                accepted.close();
            }
            throw e;
        }
    }

    private @Nullable SocketChannel poll() throws IOException {
        requireOpen();
        if (isDead()) {
            close();
            throw new AsynchronousCloseException();
        }
        SocketChannel early = screened.getAndSet(null);
        if (early != null) {
            readiness.hold(0);
            return early;
        }
        boolean isHostFirst = isHostNext;
        SocketChannel accepted = isHostFirst ? pollHost() : pollOverlay();
        if (accepted == null) {
            accepted = isHostFirst ? pollOverlay() : pollHost();
        }
        return accepted;
    }

    /**
     * Returns whether the host has a connection that the program gets. A selector must not report any other, because many
     * programs fail if {@link #accept} then returns null.
     */
    private boolean screenHost() {
        if (!acceptLock.tryLock()) {
            return true;
        }
        try {
            if (screened.get() == null) {
                SocketChannel accepted = pollHost();
                if (accepted == null) {
                    return false;
                }
                screened.set(accepted);
                readiness.hold(OP_ACCEPT);
                if (!isOpen()) {
                    closeScreened();
                }
            }
            return true;
        } catch (IOException _) {
            return true; // The program's own accept meets a lasting failure too, and reports it.
        } finally {
            acceptLock.unlock();
        }
    }

    private void closeScreened() throws IOException {
        SocketChannel unclaimed = screened.getAndSet(null);
        if (unclaimed != null) {
            unclaimed.close();
        }
    }

    private @Nullable SocketChannel pollHost() throws IOException {
        isHostNext = false;
        ServerSocketChannel onHost = host;
        SocketChannel accepted = onHost == null ? null : onHost.accept();
        if (accepted == null) {
            return null;
        }
        var here = (InetSocketAddress) requireNonNull(accepted.getLocalAddress());
        var client = (InetSocketAddress) requireNonNull(accepted.getRemoteAddress());
        if (!routing.admitConnection(
                here, client, accepted, each -> each.shutdownInput().shutdownOutput())) {
            routing.firewall()
                    .dismiss(new RefusedClient(
                            here,
                            client,
                            Channels.newInputStream(accepted),
                            Channels.newOutputStream(accepted),
                            accepted));
            return null;
        }
        return new OverlaySocketChannel(provider(), accepted, routing);
    }

    private @Nullable SocketChannel pollOverlay() {
        if (readiness.readyOps() == 0) {
            return null;
        }
        isHostNext = true;
        var ofAccepted = new Readiness(routing.callerRuns());
        NonBlockingSocket accepted = requireNonNull(overlay).accept(ofAccepted::publish);
        return accepted == null ? null : new OverlaySocketChannel(provider(), routing, accepted, ofAccepted);
    }

    // ------------------------------------------------------------------ options

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return supportedOptions;
    }

    @Override
    public <T> ServerSocketChannel setOption(SocketOption<T> option, T value) throws IOException {
        ExtraOptions.requireSupported(supportedOptions.contains(option), option);
        ExtraOptions.requireValid(option, value);
        synchronized (stateLock) {
            requireOpen();
            ServerSocketChannel onHost = host;
            if (onHost != null) {
                onHost.setOption(option, value);
            }
            options.put(option, value);
            NonBlockingListener listener = overlay;
            if (listener != null && listener.supportedOptions().contains(option)) {
                listener.setOption(option, value);
            } else if (ExtraOptions.contains(option)) {
                extras.set(option, value);
            }
        }
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> option) throws IOException {
        ExtraOptions.requireSupported(supportedOptions.contains(option), option);
        synchronized (stateLock) {
            requireOpen();
            ServerSocketChannel onHost = host;
            if (onHost != null) {
                return onHost.getOption(option);
            }
            return overlay().supportedOptions().contains(option) ? overlay().getOption(option) : extras.get(option);
        }
    }

    /** Waits for a blocked {@link #accept} to end, so that later calls do not block on its lock. */
    @Override
    @SuppressWarnings("LockNotBeforeTry")
    protected void implConfigureBlocking(boolean isBlocking) {
        acceptLock.lock();
        acceptLock.unlock();
    }

    @Override
    public ServerSocket socket() {
        synchronized (stateLock) {
            if (view == null) {
                try {
                    view = new ServerSocketView(this);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return view;
        }
    }

    // ------------------------------------------------------------------ closing

    private void requireOpen() throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
    }

    @Override
    protected void implCloseSelectableChannel() throws IOException {
        ServerSocketChannel onHost;
        synchronized (stateLock) {
            onHost = host;
            NonBlockingListener listener = overlay;
            if (listener != null) {
                listener.stop();
            }
        }
        try (onHost) {
            readiness.close();
        } finally {
            closeScreened();
        }
    }

    @Override
    public String toString() {
        return ServerSocketChannel.class.getName() + "[" + (!isOpen() ? "closed" : local == null ? "unbound" : local)
                + "]";
    }
}

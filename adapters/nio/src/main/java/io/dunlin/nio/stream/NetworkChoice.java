package io.dunlin.nio.stream;

import io.dunlin.nio.routing.ConnectRoute;
import io.dunlin.nio.routing.PendingRoute;
import io.dunlin.nio.routing.RecordedOptions;
import io.dunlin.nio.routing.Routing;
import io.dunlin.tcp.sockets.internal.NonBlockingSocket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AlreadyConnectedException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ConnectionPendingException;
import java.nio.channels.SelectionKey;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the {@link Link} of an {@link OverlaySocketChannel}. Thread-safe.
 *
 * <ol>
 *   <li>A channel that may use the host starts with a {@link HostLink}, so the JDK validates its options and reports
 *       their defaults. The options are also recorded.
 *   <li>Binding an overlay address switches to an {@link OverlayLink}, but keeps the unused JDK channel.
 *   <li>Connecting chooses the network by the destination. If that is the other network, the options and the local port
 *       are carried over. The unused link is closed.
 *   <li>If the route is not known yet, a blocking channel waits for it. A non-blocking one is pending, and the thread that decides
 *       takes the previous step and begins the connection.
 * </ol>
 */
final class NetworkChoice {
    private final OverlaySocketChannel channel;
    private final Routing routing;
    private final @Nullable ProtocolFamily family;

    // Written under this object's monitor.
    private volatile Link link;
    private volatile boolean isFinal;
    private volatile @Nullable InetSocketAddress reported;

    /** The route that is awaited. It stays if the connection could not be begun in the background. */
    private volatile @Nullable PendingRoute pending;

    private volatile @Nullable IOException failure;

    /** Whether the host has connected at once in the background, which its selector does not report. */
    private volatile boolean signalsConnect;

    // Guarded by this object's monitor.

    /** The link on the host, until the choice is final. */
    private @Nullable HostLink host;

    private final RecordedOptions options = new RecordedOptions();
    private ConnectRoute.@Nullable Binding bound;

    /** Creates the choice of an unconnected channel. */
    NetworkChoice(OverlaySocketChannel channel, Routing routing, @Nullable ProtocolFamily family) throws IOException {
        this.channel = channel;
        this.routing = routing;
        this.family = family;
        if (routing.hasHost()) {
            SelectorProvider jdk = routing.host();
            this.host = new HostLink(family == null ? jdk.openSocketChannel() : jdk.openSocketChannel(family));
            this.link = host;
        } else {
            this.link = newOverlayLink();
        }
    }

    /** Creates the choice of an accepted channel, which is final. */
    NetworkChoice(OverlaySocketChannel channel, Link accepted, Routing routing) {
        this.channel = channel;
        this.routing = routing;
        this.family = null;
        this.link = accepted;
        this.isFinal = true;
    }

    Link link() {
        return link;
    }

    /** Returns the remote address as the program sees it, even after the link has been closed. */
    @Nullable
    InetSocketAddress remote() {
        InetSocketAddress actual = link.remote();
        return (actual == null && pending == null) || reported == null ? actual : reported;
    }

    /** Returns whether a connection attempt has not reached its link. */
    boolean isPending() {
        return pending != null;
    }

    boolean isFinal() {
        return isFinal;
    }

    @Nullable
    ProtocolFamily family() {
        return family;
    }

    synchronized void bind(@Nullable SocketAddress local) throws IOException {
        channel.requireOpen();
        if (pending != null || (isFinal && !link.isConnected())) {
            throw new ConnectionPendingException();
        }
        if (link.local() != null) {
            throw new AlreadyBoundException();
        }
        InetSocketAddress address = Addresses.local(local, family);
        boolean isOverlay = routing.bindsClientOnOverlay(address.getAddress());
        Link binding = isOverlay && link instanceof HostLink ? newOverlayLink() : link;
        binding.bind(address);
        link = binding;
        bound = new ConnectRoute.Binding(
                address, Objects.requireNonNull(binding.local()).getPort());
    }

    /** Connects as {@link Link#connect} does, on the network that the destination chooses. */
    boolean connect(InetSocketAddress remote, int timeoutMillis) throws IOException {
        PendingRoute route = request(remote);
        if (!route.isDone()) {
            if (!channel.isBlocking()) {
                route.whenDone(() -> beginInBackground(route));
                return false;
            }
            await(route, timeoutMillis);
        }
        InetSocketAddress destination;
        synchronized (this) {
            destination = follow(route.get());
            pending = null;
        }
        boolean isConnected = link.connect(destination, route.remaining(timeoutMillis));
        attachHost();
        return isConnected;
    }

    private synchronized PendingRoute request(InetSocketAddress remote) throws IOException {
        channel.requireOpen();
        if (isFinal || pending != null) {
            throw link.isConnected() ? new AlreadyConnectedException() : new ConnectionPendingException();
        }
        PendingRoute route = routing.connect(remote, bound);
        reported = remote;
        pending = route;
        return route;
    }

    private static void await(PendingRoute route, int timeoutMillis) throws IOException {
        try {
            route.await(timeoutMillis);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ClosedByInterruptException();
        }
    }

    /** An unconnected JDK channel is always selected, so it is attached only after the attempt has started. */
    private void attachHost() {
        if (link instanceof HostLink onHost) {
            channel.readiness().attachHost(onHost.channel());
        }
    }

    /** Runs at most once for a route, whichever thread comes first. */
    private synchronized void beginInBackground(PendingRoute route) {
        if (pending == null || failure != null) {
            return;
        }
        try {
            InetSocketAddress destination = follow(route.get());
            signalsConnect = link.beginConnect(destination);
            attachHost();
            pending = null;
        } catch (IOException e) {
            failure = e;
        } catch (RuntimeException e) {
            failure = new IOException("cannot begin the connection", e);
        }
        if (failure != null || signalsConnect) {
            channel.readiness().publish(SelectionKey.OP_CONNECT);
        }
    }

    boolean finishConnect() throws IOException {
        PendingRoute route = pending;
        if (route != null) {
            channel.requireOpen();
            if (channel.isBlocking()) {
                await(route, 0);
            } else if (!route.isDone()) {
                return false;
            }
            beginInBackground(route);
            IOException failed = failure;
            if (failed != null) {
                throw failed;
            }
        }
        if (signalsConnect) {
            synchronized (this) {
                signalsConnect = false;
                channel.readiness().publish(0);
            }
        }
        return link.finishConnect();
    }

    /** Makes the final choice, and returns the address to which the link must connect. The caller holds the monitor. */
    private InetSocketAddress follow(ConnectRoute route) throws IOException {
        if (!channel.isOpen()) {
            throw new AsynchronousCloseException();
        }
        HostLink onHost = host;
        if (onHost != null) {
            Link previous = link;
            if (route.moved() != null || (route.isOverlay() && previous instanceof HostLink)) {
                link = route.isOverlay() ? newOverlayLink() : onHost;
                previous.close();
                route.carryPortOver(port -> link.bind(
                        new InetSocketAddress(Addresses.local(null, family).getAddress(), port)));
            }
            if (route.isOverlay()) {
                onHost.close();
            }
        }
        host = null;
        reported = route.reported();
        isFinal = true;
        return route.destination();
    }

    private OverlayLink newOverlayLink() throws IOException {
        var created = new OverlayLink(channel, new NonBlockingSocket(routing.sockets(), channel.readiness()::publish));
        options.applyTo(created::setOption, created::supports);
        return created;
    }

    synchronized <T> void setOption(SocketOption<T> option, T value) throws IOException {
        link.setOption(option, value);
        if (host != null) {
            options.put(option, value);
            if (link instanceof OverlayLink && host.supportedOptions().contains(option)) {
                host.setOption(option, value);
            }
        }
    }

    <T> T getOption(SocketOption<T> option) throws IOException {
        if (pending == null) {
            return link.getOption(option);
        }
        synchronized (this) { // Another thread may be replacing the link.
            return link.getOption(option);
        }
    }

    /** Passes the mode on to the JDK's channel. An {@link OverlayLink} reads the mode when an operation starts. */
    void configureBlocking(boolean isBlocking) throws IOException {
        synchronized (this) {
            if (host != null) {
                host.channel().configureBlocking(isBlocking);
                return;
            }
        }
        // The JDK waits for blocked operations to end, so the monitor must be free for a concurrent close.
        if (link instanceof HostLink chosen) {
            chosen.channel().configureBlocking(isBlocking);
        }
    }

    void close() throws IOException {
        HostLink spare;
        synchronized (this) {
            spare = host;
        }
        PendingRoute route = pending;
        if (route != null) {
            route.cancel();
        }
        link.close();
        if (spare != null) {
            spare.close();
        }
    }
}

package io.dunlin.nio.stream;

import io.dunlin.nio.routing.ConnectRoute;
import io.dunlin.nio.routing.RecordedOptions;
import io.dunlin.nio.routing.Routing;
import io.dunlin.tcp.sockets.NonBlockingSocket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AlreadyConnectedException;
import java.nio.channels.ConnectionPendingException;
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
        return actual == null || reported == null ? actual : reported;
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
        if (isFinal && !link.isConnected()) {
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

    /** Makes the final choice for a destination, and returns the address to which the {@link #link} must connect. */
    synchronized InetSocketAddress choose(InetSocketAddress remote) throws IOException {
        channel.requireOpen();
        if (isFinal) {
            throw link.isConnected() ? new AlreadyConnectedException() : new ConnectionPendingException();
        }
        ConnectRoute route = routing.connect(remote, bound);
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
        link.close();
        if (spare != null) {
            spare.close();
        }
    }
}

package io.dunlin.nio.stream;

import io.dunlin.nio.routing.Routing;
import io.dunlin.tcp.sockets.NonBlockingSocket;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AlreadyConnectedException;
import java.nio.channels.ConnectionPendingException;
import java.nio.channels.spi.SelectorProvider;
import java.util.LinkedHashMap;
import java.util.Map;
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

    // Guarded by this object's monitor.

    /** The link on the host, until the choice is final. */
    private @Nullable HostLink host;

    private final Map<SocketOption<?>, Object> options = new LinkedHashMap<>();
    private boolean isPortEphemeral;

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
        boolean isOverlay = !address.getAddress().isAnyLocalAddress() && routing.isOverlay(address.getAddress());
        Link binding = isOverlay && link instanceof HostLink ? newOverlayLink() : link;
        binding.bind(address);
        link = binding;
        isPortEphemeral = address.getPort() == 0;
    }

    /** Makes the final choice for a destination, and returns the link that must connect to it. */
    synchronized Link choose(InetSocketAddress remote) throws IOException {
        channel.requireOpen();
        if (isFinal) {
            throw link.isConnected() ? new AlreadyConnectedException() : new ConnectionPendingException();
        }
        HostLink onHost = host;
        boolean isOnOverlay = routing.connectsOnOverlay(remote);
        if (!isOnOverlay) {
            routing.firewall().checkDestination(0, remote);
        }
        if (onHost != null && isOnOverlay) {
            if (link instanceof HostLink) {
                moveTo(newOverlayLink(), link.local());
            }
            onHost.close();
        } else if (onHost != null && link instanceof OverlayLink bound) {
            InetSocketAddress local = bound.local();
            InetSocketAddress wildcard = Addresses.local(null, family);
            moveTo(onHost, local == null ? null : new InetSocketAddress(wildcard.getAddress(), local.getPort()));
            bound.close();
        }
        host = null;
        options.clear();
        isFinal = true;
        return link;
    }

    private OverlayLink newOverlayLink() throws IOException {
        var created = new OverlayLink(channel, new NonBlockingSocket(routing.sockets(), channel.readiness()::publish));
        for (Map.Entry<SocketOption<?>, Object> option : options.entrySet()) {
            if (created.supports(option.getKey())) {
                set(created, option.getKey(), option.getValue());
            }
        }
        return created;
    }

    private static <T> void set(Link target, SocketOption<T> option, Object value) throws IOException {
        target.setOption(option, option.type().cast(value));
    }

    /** Switches to the other network, and binds the given address there unless it is null. */
    private void moveTo(Link target, @Nullable InetSocketAddress local) throws IOException {
        if (local != null) {
            try {
                target.bind(local);
            } catch (BindException e) {
                if (!isPortEphemeral) {
                    throw e;
                }
                target.bind(new InetSocketAddress(local.getAddress(), 0));
            }
        }
        link = target;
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

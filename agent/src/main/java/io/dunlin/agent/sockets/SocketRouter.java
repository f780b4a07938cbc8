package io.dunlin.agent.sockets;

import io.dunlin.agent.patch.Overlay;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.nio.routing.RefusedClient;
import io.dunlin.nio.routing.Routing;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Cleaner;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.Selector;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Applies the routing rules of channels to sockets, and creates the sockets of either side. Thread-safe. */
final class SocketRouter {
    static final InetAddress WILDCARD = new InetSocketAddress(0).getAddress();

    private final Overlay overlay;
    private final Routing routing;
    private final PlatformSockets platform;
    private final Cleaner cleaner = Cleaner.create();

    SocketRouter(Overlay overlay, PlatformSockets platform) {
        this.overlay = overlay;
        this.routing = overlay.routing(SelectorProvider.provider());
        this.platform = platform;
    }

    Routing routing() {
        return routing;
    }

    /** Reports a port if the JDK's JMX agent is binding it. Only the caller tells, because some of its ports are random. */
    void beforeListening(int port) {
        if (StackWalker.getInstance()
                .walk(frames ->
                        frames.anyMatch(frame -> frame.getClassName().startsWith("sun.management.jmxremote.")))) {
            overlay.onManagementPort(port);
        }
    }

    boolean isOverlayClosed() {
        return routing.isOverlayDown();
    }

    /** Returns whether a name or an address literal belongs to the overlay. The host's resolver is not asked. */
    boolean isOverlay(String host) {
        return lookup(host).isPresent();
    }

    /** Returns whether a connection to the address is made on the overlay. */
    boolean leadsToOverlay(InetSocketAddress remote) {
        return remote.isUnresolved() ? isOverlay(remote.getHostString()) : routing.connectsOnOverlay(remote);
    }

    /**
     * Resolves an overlay name, and returns any other address unchanged. Drivers leave the lookup to the proxy if
     * {@code socksProxyHost} is set, and the overlay bypasses that proxy.
     */
    InetSocketAddress resolve(InetSocketAddress requested) throws UnknownHostException {
        if (!requested.isUnresolved()) {
            return requested;
        }
        String name = requested.getHostString();
        Optional<List<InetAddress>> found = lookup(name);
        if (found.isEmpty()) {
            return requested;
        }
        if (found.get().isEmpty()) {
            throw overlay.sockets().unknownHost(name, "this overlay name currently has no address");
        }
        InetAddress named =
                InetAddress.getByAddress(name, found.get().getFirst().getAddress());
        return new InetSocketAddress(named, requested.getPort());
    }

    private Optional<List<InetAddress>> lookup(String host) {
        Optional<InetAddress> literal = parseLiteral(host);
        return literal.isPresent() ? literal.filter(overlay::contains).map(List::of) : overlay.lookup(host);
    }

    private static Optional<InetAddress> parseLiteral(String host) {
        if (host.isEmpty() || (!Character.isDigit(host.charAt(0)) && host.indexOf(':') < 0)) {
            return Optional.empty();
        }
        try {
            // The brackets keep a port from being accepted.
            String bracketed = host.startsWith("[") && host.endsWith("]") ? host : "[" + host + "]";
            return Optional.ofNullable(HostPort.parse(bracketed, 0).address().getAddress());
        } catch (IllegalArgumentException isName) {
            return Optional.empty();
        }
    }

    /** Returns a socket of the JDK that has no file descriptor yet. */
    SocketDelegate newHostSocket(boolean isServer) {
        return new SocketDelegate(platform.newJdkSocket(isServer), false);
    }

    private SocketDelegate newOverlaySocket(boolean isServer) {
        return new SocketDelegate(overlay.sockets().tcpSockets().newSocketImpl(isServer), true);
    }

    /** Returns an unbound socket of the overlay. It holds no resources until it is bound or connected. */
    SocketDelegate newOverlaySocket(boolean isServer, RecordedOptions options) throws IOException {
        SocketDelegate socket = newOverlaySocket(isServer);
        options.applyTo(socket);
        return socket;
    }

    /** Returns a selector that waits for the connections of a listener of the host. */
    Selector newSelector(SocketDelegate listener) throws IOException {
        return platform.selectors().open(Objects.requireNonNull(listener.descriptor()));
    }

    /** Waits for the next connection of a listener of either side. */
    SocketDelegate accept(SocketDelegate listener) throws IOException {
        SocketDelegate connection = listener.isOverlay() ? newOverlaySocket(false) : newHostSocket(false);
        listener.accept(connection);
        return connection;
    }

    /** Returns whether the program gets an accepted connection, and dismisses the connection if it does not. */
    boolean admit(SocketDelegate connection) throws IOException {
        if (connection.isOverlay()) {
            return true;
        }
        var local = new InetSocketAddress(
                (InetAddress) connection.impl().getOption(SocketOptions.SO_BINDADDR), connection.localPort());
        var client = new InetSocketAddress(Objects.requireNonNull(connection.address()), connection.port());
        boolean isAdmitted = routing.admitConnection(local, client, connection, each -> {
            each.shutdownInput();
            each.shutdownOutput();
        });
        if (!isAdmitted) {
            routing.firewall()
                    .dismiss(new RefusedClient(local, client, connection.input(), connection.output(), connection));
        }
        return isAdmitted;
    }

    /**
     * Closes a resource when the program has dropped its socket without closing it. The sockets of either side do that
     * themselves, but not while a thread or a selector of the agent refers to them.
     */
    Cleaner.Cleanable closeWhenUnreachable(ForwardingSocket socket, Closeable resource) {
        return cleaner.register(socket, () -> {
            try {
                resource.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}

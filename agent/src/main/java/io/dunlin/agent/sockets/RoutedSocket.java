package io.dunlin.agent.sockets;

import io.dunlin.agent.patch.Caller;
import io.dunlin.nio.routing.HostFirewall;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import org.jspecify.annotations.Nullable;

/**
 * The platform implementation of a {@link java.net.Socket} under the agent. The JDK's SOCKS and HTTP proxy
 * implementations wrap it as they wrap the JDK's own, so a proxy can be on either side. Thread-safe.
 *
 * <ol>
 *   <li>The socket starts as a socket of the host.
 *   <li>A bind reserves the port on the side that has the address, or on the host for the wildcard address.
 *   <li>A connect chooses the side by the destination. If that is the other side, the options and the port move there.
 *   <li>The unused side is closed, and the streams are those of the chosen implementation.
 * </ol>
 *
 * <p>The node's own sockets stay on the host, whatever the address.
 */
class RoutedSocket extends ForwardingSocket {
    private final SocketDelegate host;

    // Guarded by the lock.
    private @Nullable InetSocketAddress requestedLocal;
    private boolean hasChosen;
    private boolean isClosed;

    RoutedSocket(SocketRouter router, SocketDelegate host) {
        super(router, host);
        this.host = host;
    }

    /** Returns the host's socket while the socket is bound on the overlay but may still connect through the host. */
    @Override
    final @Nullable SocketDelegate secondary() {
        return current().isOverlay() && !hasChosen ? host : null;
    }

    private void requireOpen() throws SocketException {
        if (isClosed) {
            throw new SocketException("Socket closed");
        }
    }

    /** Switches to a delegate, and closes the previous one if that was on the overlay. The caller holds the lock. */
    private void switchTo(SocketDelegate delegate) throws IOException {
        if (current().isOverlay()) {
            current().close();
        }
        use(delegate);
    }

    @Override
    protected final void bind(InetAddress local, int localPort) throws IOException {
        boolean isOverlay = router.isOverlay(local) && !Caller.isAgentBehindJdk();
        synchronized (lock) {
            requireOpen();
            if (isOverlay && localport == 0 && !hasChosen) {
                SocketDelegate overlay = router.newOverlaySocket(false, options);
                overlay.bind(local, localPort);
                switchTo(overlay);
            } else {
                current().bind(local, localPort);
                use(current());
            }
            requestedLocal = new InetSocketAddress(local, localPort);
        }
    }

    @Override
    protected final void connect(SocketAddress endpoint, int timeoutMillis) throws IOException {
        if (!(endpoint instanceof InetSocketAddress requested)) {
            host.connect(endpoint, timeoutMillis); // The JDK rejects the address.
            return;
        }
        InetSocketAddress remote = router.destination(requested);
        boolean isOverlay = router.leadsToOverlay(remote);
        if (isOverlay && Caller.isAgentBehindJdk()) {
            remote = requested;
            isOverlay = false;
        }
        HostFirewall firewall = router.routing().firewall();
        if (!isOverlay
                && !remote.isUnresolved()
                && firewall.isWatched(remote.getAddress())
                && !Caller.isAgentBehindJdk()) {
            firewall.checkDestination(0, remote);
        }
        SocketDelegate chosen = choose(remote, isOverlay);
        chosen.connect(remote, timeoutMillis);
        use(chosen);
    }

    private SocketDelegate choose(InetSocketAddress remote, boolean isOverlay) throws IOException {
        synchronized (lock) {
            requireOpen();
            if (hasChosen && isOverlay != current().isOverlay()) {
                throw new SocketException("Connection in progress");
            }
            if (!hasChosen) {
                if (isOverlay) {
                    moveToOverlay(remote);
                } else if (current().isOverlay()) {
                    moveTo(host);
                }
                hasChosen = true;
            }
            return current();
        }
    }

    private void moveToOverlay(InetSocketAddress remote) throws IOException {
        boolean isToLoopback = remote.getAddress().isLoopbackAddress();
        if (!current().isOverlay() && requestedLocal != null) {
            InetAddress local = requestedLocal.getAddress();
            if (!local.isAnyLocalAddress() && !isToLoopback) {
                throw new SocketException("Cannot connect to the overlay address " + remote + " from the host address "
                        + local.getHostAddress()
                        + ": bind to the wildcard address or the overlay address, or not at all");
            }
        }
        if (!current().isOverlay() || isToLoopback) {
            moveTo(router.newOverlaySocket(false, options));
        }
        host.close();
    }

    /** Switches to an unbound delegate, which takes over the local port if the socket has one. */
    private void moveTo(SocketDelegate delegate) throws IOException {
        int reservedPort = localport;
        switchTo(delegate);
        if (requestedLocal == null) {
            return;
        }
        try {
            delegate.bind(SocketRouter.WILDCARD, reservedPort);
        } catch (BindException e) {
            // A program that asked for any port gets another one when the socket connects.
            if (requestedLocal.getPort() != 0) {
                throw e;
            }
        }
    }

    /** Returns the JDK's implementation that this socket was created with. */
    final SocketDelegate host() {
        return host;
    }

    /** Makes this new socket an accepted connection. */
    final void adopt(SocketDelegate connection) {
        synchronized (lock) {
            hasChosen = true;
            use(connection);
        }
    }

    @Override
    protected final void listen(int backlog) throws IOException {
        throw new SocketException("Not a server socket");
    }

    @Override
    protected final void accept(SocketImpl socket) throws IOException {
        throw new SocketException("Not a server socket");
    }

    @Override
    protected final void close() throws IOException {
        SocketDelegate last;
        synchronized (lock) {
            isClosed = true;
            last = current();
        }
        // Closing blocks if SO_LINGER is set.
        try (host) {
            last.close();
        }
    }
}

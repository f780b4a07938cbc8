package io.dunlin.agent.sockets;

import io.dunlin.agent.patch.Caller;
import io.dunlin.nio.routing.ConnectRoute;
import io.dunlin.nio.routing.PendingRoute;
import java.io.IOException;
import java.io.InterruptedIOException;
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
    private ConnectRoute.@Nullable Binding bound;
    private @Nullable PendingRoute pending;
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
        boolean isOverlay = router.routing().bindsClientOnOverlay(local) && !Caller.isAgentBehindJdk();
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
            bound = new ConnectRoute.Binding(new InetSocketAddress(local, localPort), localport);
        }
    }

    @Override
    protected final void connect(SocketAddress endpoint, int timeoutMillis) throws IOException {
        if (!(endpoint instanceof InetSocketAddress requested)) {
            host.connect(endpoint, timeoutMillis); // The JDK rejects the address.
            return;
        }
        PendingRoute asked;
        synchronized (lock) {
            requireOpen();
            asked = route(requested);
            pending = asked;
        }
        await(asked, timeoutMillis);
        ConnectRoute route;
        SocketDelegate chosen;
        synchronized (lock) {
            requireOpen();
            route = asked.get();
            chosen = follow(route);
        }
        chosen.connect(route.destination(), asked.remaining(timeoutMillis));
        use(chosen);
        InetSocketAddress reported = route.reported();
        if (reported != null) {
            address = reported.getAddress();
            port = reported.getPort();
        }
    }

    /** As in the JDK, only a virtual thread can be interrupted. The {@code Socket} then closes itself. */
    private static void await(PendingRoute route, int timeoutMillis) throws InterruptedIOException {
        boolean isInterrupted = false;
        try {
            while (!route.isDone()) {
                try {
                    route.await(timeoutMillis);
                } catch (InterruptedException _) {
                    isInterrupted = true;
                    if (Thread.currentThread().isVirtual()) {
                        route.cancel();
                        throw new InterruptedIOException();
                    }
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private PendingRoute route(InetSocketAddress requested) throws IOException {
        InetSocketAddress remote = router.resolve(requested);
        // The JDK rejects an unresolved address. Finding the caller is slow, so it is done only if it matters.
        if (remote.isUnresolved() || (router.routing().intercepts(remote) && Caller.isAgentBehindJdk())) {
            return PendingRoute.of(new ConnectRoute(false, requested, current().isOverlay() ? bound : null));
        }
        return router.routing().connect(remote, bound);
    }

    private SocketDelegate follow(ConnectRoute route) throws IOException {
        boolean changesSide = route.isOverlay() != current().isOverlay();
        if (hasChosen) {
            if (changesSide) {
                throw new SocketException("Connection in progress");
            }
            return current();
        }
        if (changesSide || route.moved() != null) {
            switchTo(route.isOverlay() ? router.newOverlaySocket(false, options) : host);
            route.carryPortOver(reserved -> current().bind(SocketRouter.WILDCARD, reserved));
        }
        if (route.isOverlay()) {
            host.close();
        }
        hasChosen = true;
        return current();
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
            if (pending != null) {
                pending.cancel();
            }
        }
        // Closing blocks if SO_LINGER is set.
        try (host) {
            last.close();
        }
    }
}

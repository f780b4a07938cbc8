package io.dunlin.agent.sockets;

import io.dunlin.nio.routing.Routing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Cleaner.Cleanable;
import java.lang.ref.Reference;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The platform implementation of a {@link java.net.ServerSocket} under the agent. It listens on the side that has the
 * bound address. With the wildcard address it listens on both sides with one port number, unless the option
 * {@code listen=overlay} keeps it off the host, or {@code private} confines it to the host's loopback address. A failed bind
 * leaves the socket unbound on both sides. Thread-safe.
 */
class RoutedServerSocket extends ForwardingSocket {
    /** How many ephemeral ports of the host are tried in the search for one that is also free on the overlay. */
    private static final int MAX_PORT_ATTEMPTS = 64;

    private volatile int timeoutMillis;

    // Guarded by the lock.

    /** The overlay's listener, if the socket is on both sides. The current delegate is then the host's. */
    private @Nullable SocketDelegate alsoOnOverlay;

    private @Nullable DualAcceptor acceptor;
    private @Nullable Cleanable cleanable;
    private boolean isClosed;

    RoutedServerSocket(SocketRouter router, SocketDelegate host) {
        super(router, host);
    }

    @Override
    final @Nullable SocketDelegate secondary() {
        return alsoOnOverlay;
    }

    private void requireOpen() throws SocketException {
        if (isClosed) {
            throw new SocketException("Socket closed");
        }
    }

    @Override
    protected final void bind(InetAddress local, int localPort) throws IOException {
        Routing.Side side = router.routing().listenerSide(new InetSocketAddress(local, localPort));
        synchronized (lock) {
            requireOpen();
            if (localport != 0) {
                throw new SocketException("Already bound");
            }
            if (side == Routing.Side.OVERLAY) {
                SocketDelegate host = current();
                use(bindOverlay(local, localPort));
                host.close();
                return;
            }
            if (side == Routing.Side.HOST) {
                current().bind(local, localPort);
            } else if (localPort == 0) {
                bindBothToAnyPort(local);
            } else {
                bindBoth(local, localPort);
            }
            use(current());
            if (side == Routing.Side.BOTH) {
                address = local; // The host's socket may be bound to loopback.
            }
        }
    }

    private void bindHost(InetAddress wildcard, int localPort) throws IOException {
        InetSocketAddress onHost = router.routing().hostAddress(new InetSocketAddress(wildcard, localPort));
        current().bind(onHost.getAddress(), localPort);
    }

    private SocketDelegate bindOverlay(InetAddress local, int localPort) throws IOException {
        SocketDelegate overlay = router.newOverlaySocket(true, options);
        router.beforeListening(localPort);
        overlay.bind(local, localPort);
        return overlay;
    }

    private void bindBoth(InetAddress wildcard, int localPort) throws IOException {
        SocketDelegate overlay;
        try {
            overlay = bindOverlay(wildcard, localPort);
        } catch (BindException e) {
            if (!options.get(StandardSocketOptions.SO_REUSEPORT)) {
                throw e;
            }
            // The overlay has no SO_REUSEPORT, so the first of the listeners on a port gets all of its connections.
            bindHost(wildcard, localPort);
            return;
        }
        try {
            try {
                bindHost(wildcard, localPort);
                alsoOnOverlay = overlay;
            } catch (BindException refusal) {
                router.routing().onHostRefused(new InetSocketAddress(wildcard, localPort), refusal);
                current().close();
                use(overlay);
            }
        } catch (IOException e) {
            overlay.closeAfter(e);
            throw e;
        }
    }

    /** Lets the host choose the port, so that its range of ephemeral ports applies. */
    private void bindBothToAnyPort(InetAddress wildcard) throws IOException {
        for (int attempt = 1; ; attempt++) {
            bindHost(wildcard, 0);
            try {
                alsoOnOverlay = bindOverlay(wildcard, current().localPort());
                return;
            } catch (IOException e) {
                replaceHostSocket();
                if (!(e instanceof BindException) || attempt == MAX_PORT_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Starts over with an unbound socket, because a socket of the host cannot be bound twice. */
    private void replaceHostSocket() throws IOException {
        current().close();
        use(router.newHostSocket(true));
        create(true);
        options.applyTo(current());
    }

    @Override
    protected final void listen(int backlog) throws IOException {
        synchronized (lock) {
            requireOpen();
            current().listen(backlog);
            if (alsoOnOverlay != null) {
                alsoOnOverlay.listen(backlog);
                acceptor = new DualAcceptor(router, current(), alsoOnOverlay);
                cleanable = router.closeWhenUnreachable(this, acceptor);
            }
        }
    }

    @Override
    protected final void accept(SocketImpl socket) throws IOException {
        DualAcceptor both;
        synchronized (lock) {
            both = acceptor;
        }
        try {
            ((RoutedSocket) socket).adopt(both != null ? both.accept(timeoutMillis) : acceptOnOneSide());
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private SocketDelegate acceptOnOneSide() throws IOException {
        int timeout = timeoutMillis;
        long start = System.nanoTime();
        for (int remaining = timeout; ; ) {
            current().impl().setOption(SO_TIMEOUT, remaining);
            SocketDelegate connection = router.accept(current());
            if (router.admit(connection)) {
                return connection;
            }
            if (timeout != 0) {
                remaining = (int) Math.max(0, timeout - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
                if (remaining == 0) {
                    throw new SocketTimeoutException("Accept timed out");
                }
            }
        }
    }

    /** Keeps SO_TIMEOUT from the delegates, because a {@link DualAcceptor} applies it to both sides together. */
    @Override
    public final void setOption(int option, Object value) throws SocketException {
        if (option == SO_TIMEOUT) {
            timeoutMillis = (int) value;
        } else {
            super.setOption(option, value);
        }
    }

    @Override
    public final Object getOption(int option) throws SocketException {
        return option == SO_TIMEOUT ? (Object) timeoutMillis : super.getOption(option);
    }

    @Override
    protected final void connect(SocketAddress endpoint, int timeout) throws IOException {
        throw new SocketException("Not a client socket");
    }

    @Override
    protected final void close() throws IOException {
        synchronized (lock) {
            isClosed = true;
            if (cleanable != null) {
                try {
                    cleanable.clean();
                    return;
                } catch (UncheckedIOException e) {
                    throw e.getCause();
                }
            }
            if (alsoOnOverlay != null) {
                alsoOnOverlay.close();
            }
            current().close();
        }
    }
}

package io.dunlin.agent.sockets;

import io.dunlin.nio.routing.ListenerBinder;
import io.dunlin.nio.routing.ListenerPorts;
import io.dunlin.nio.routing.Routing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Cleaner.Cleanable;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The platform implementation of a {@link java.net.ServerSocket} under the agent. It listens on the side that has the
 * bound address. With the wildcard address it listens on both sides with one port number, unless the option
 * {@code listen=overlay} keeps it off the host, or {@code private} confines it to the host's loopback address. A failed bind
 * leaves the socket unbound on both sides. Thread-safe.
 */
class RoutedServerSocket extends ForwardingSocket {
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
        synchronized (lock) {
            requireOpen();
            if (localport != 0) {
                throw new SocketException("Already bound");
            }
            var ports = new Ports();
            SocketDelegate host = current();
            ListenerBinder.Bound bound =
                    ListenerBinder.bindTcp(router.routing(), new InetSocketAddress(local, localPort), ports);
            if (bound.side() == Routing.Side.OVERLAY) {
                use(Objects.requireNonNull(ports.overlay));
                host.close();
            } else {
                alsoOnOverlay = ports.overlay;
                use(host);
                address = local; // The host's socket may be bound to loopback.
            }
        }
    }

    private final class Ports implements ListenerPorts {
        private @Nullable SocketDelegate overlay;

        @Override
        public int bindOverlay(InetSocketAddress wanted) throws IOException {
            SocketDelegate opened = router.newOverlaySocket(true, options);
            opened.bind(wanted.getAddress(), wanted.getPort());
            overlay = opened;
            router.beforeListening(opened.localPort());
            return opened.localPort();
        }

        @Override
        public void unbindOverlay() throws IOException {
            Objects.requireNonNull(overlay).close();
            overlay = null;
        }

        @Override
        public InetSocketAddress bindHost(InetSocketAddress wanted) throws IOException {
            current().bind(wanted.getAddress(), wanted.getPort());
            return new InetSocketAddress(wanted.getAddress(), current().localPort());
        }

        @Override
        public boolean reusesPort() throws IOException {
            return options.get(StandardSocketOptions.SO_REUSEPORT);
        }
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

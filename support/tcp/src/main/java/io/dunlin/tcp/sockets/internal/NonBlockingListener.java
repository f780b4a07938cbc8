package io.dunlin.tcp.sockets.internal;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpListener;
import io.dunlin.tcp.sockets.internal.PortBindings.Binding;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** A non-blocking listening socket on a {@link SocketStack}, on which selectable channels are built. Thread-safe. */
public final class NonBlockingListener {
    private final SocketStack host;
    private final Runnable changed;

    // Guarded by the socket stack's lock.
    private final SocketSettings settings = new SocketSettings(true);
    private @Nullable TcpListener listener;

    /**
     * Creates a socket that does not listen yet.
     *
     * @param changed called with the socket stack's lock held whenever {@link #hasPending} or {@link #isStopped} may
     *     have changed. It must not block
     */
    public NonBlockingListener(SocketStack host, Runnable changed) {
        this.host = host;
        this.changed = changed;
    }

    /** Binds an address, starts listening, and returns the port. May be called again after {@link #stop}. */
    public int listen(InetSocketAddress local, int backlog) throws IOException {
        host.lock();
        try {
            host.requireOpen();
            if (listener != null) {
                throw new SocketException("Already bound");
            }
            boolean isReusable = settings.get(StandardSocketOptions.SO_REUSEADDR);
            Binding binding = host.tcpSockets().bind(local.getAddress(), local.getPort(), isReusable);
            listener = host.tcpSockets().listen(binding, backlog, changed);
            return binding.port();
        } finally {
            host.unlock();
        }
    }

    /** Returns whether {@link #accept} would return a socket. Must be called from the {@code changed} callback. */
    public boolean hasPending() {
        return listener != null && listener.hasPending();
    }

    /**
     * Returns whether the socket stack has closed the listener. Must be called from the {@code changed} callback.
     */
    public boolean isStopped() {
        return listener != null && listener.isClosed();
    }

    /**
     * Returns the next established connection, or null if there is none. It inherits the listener's options.
     *
     * @param onReady see {@link NonBlockingSocket#NonBlockingSocket}
     */
    public @Nullable NonBlockingSocket accept(IntConsumer onReady) {
        host.lock();
        try {
            TcpConnection next = listener == null ? null : listener.accept();
            if (next == null) {
                return null;
            }
            var accepted = new NonBlockingSocket(host, onReady);
            accepted.adopt(next, settings);
            changed.run();
            return accepted;
        } finally {
            host.unlock();
        }
    }

    public Set<SocketOption<?>> supportedOptions() {
        return settings.supported();
    }

    public <T> void setOption(SocketOption<T> option, T value) throws SocketException {
        host.lock();
        try {
            settings.set(option, value);
        } finally {
            host.unlock();
        }
    }

    public <T> T getOption(SocketOption<T> option) {
        settings.requireSupported(option);
        return host.withTcp(_ -> settings.get(option));
    }

    /** Stops listening, frees the port, and resets the connections that have not been accepted. Idempotent. */
    public void stop() {
        host.lock();
        try {
            TcpListener current = listener;
            listener = null;
            if (current != null) {
                current.close();
            }
        } finally {
            host.unlock();
        }
    }
}

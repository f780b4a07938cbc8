package io.dunlin.tcp.sockets;

import io.dunlin.tcp.Loopback;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpListener;
import io.dunlin.tcp.TcpState;
import io.dunlin.tcp.sockets.PortBindings.Binding;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The socket layer that an operating system adds to TCP: the rules for local addresses and ports, routing errors, and
 * SO_LINGER. The {@code java.net} sockets and the Netty channels of a {@link SocketHost} both use it, so they behave
 * alike. Thread-safe.
 */
public final class TcpSockets {
    /**
     * How long a connection attempt waits before calling {@link #requireNeighbor}. Linux gives up on ARP after the same
     * time.
     */
    public static final Duration NEIGHBOR_TIMEOUT = Duration.ofSeconds(3);

    /** Linux's default somaxconn. */
    private static final int MAX_BACKLOG = 4096;

    /**
     * The maximum number of polls for which a close waits for its connection's data, on a host that always has more to
     * send.
     */
    private static final int MAX_POLLS_BEFORE_CLOSE = 8;

    private final SocketHost host;
    private final List<IpAddress> addresses;
    private final Routes routes;

    // Guarded by the host's lock.
    private final PortBindings bindings;
    private final Queue<PendingClose> pendingCloses = new ArrayDeque<>();

    /** The last step of a close, and the latest poll after which it runs. */
    private record PendingClose(Runnable step, long lastPoll) {}

    TcpSockets(SocketHost host, List<IpAddress> addresses, Routes routes, RandomGenerator random) {
        this.host = host;
        this.addresses = List.copyOf(addresses);
        this.routes = routes;
        this.bindings = new PortBindings(random);
    }

    // ------------------------------------------------------------------ binding and listening

    /** Claims a local address and port. The caller holds the host's lock. */
    Binding bind(InetAddress address, int port, boolean isReusable) throws BindException {
        return bindings.bind(ownAddress(address), port == 0 ? unusedPort() : port, isReusable);
    }

    /**
     * Returns an ephemeral port that no connection uses. The socket's peer is not known yet, so the port cannot be
     * shared.
     */
    private int unusedPort() throws BindException {
        var used = new BitSet();
        host.tcp().connections().forEach(connection -> used.set(connection.localPort()));
        Integer port = bindings.tryEphemeralPorts(candidate -> used.get(candidate) ? null : candidate);
        if (port == null) {
            throw PortBindings.inUse();
        }
        return port;
    }

    /** Validates a local address and returns it, or returns null for the wildcard address. */
    private @Nullable IpAddress ownAddress(InetAddress address) throws BindException {
        if (address.isAnyLocalAddress()) {
            return null;
        }
        IpAddress own = IpAddress.of(address);
        if (!addresses.contains(own) && !Loopback.is(own)) {
            throw new BindException("Cannot assign requested address");
        }
        return own;
    }

    /** Listens on a bound port, which is released when the listener is closed. The caller holds the host's lock. */
    TcpListener listen(Binding binding, int backlog, Runnable changed) throws BindException {
        int capacity = Math.clamp(backlog, 1, MAX_BACKLOG) + 1; // Linux queues one more connection than the backlog.
        TcpListener listener = host.tcp().listen(binding.address(), binding.port(), capacity, () -> {
            binding.releaseIfListenerIsClosed();
            changed.run();
        });
        if (listener == null) {
            binding.release();
            throw PortBindings.inUse();
        }
        binding.listensWith(listener);
        return listener;
    }

    /**
     * Binds a port and listens on it.
     *
     * @param changed runs under the host's lock whenever a connection can be accepted, and when the listener is closed
     * @throws BindException if the address is not the host's, or the port is in use
     */
    public TcpListener listen(InetSocketAddress local, int backlog, Runnable changed) throws IOException {
        host.lock();
        try {
            host.requireOpen();
            return listen(bind(local.getAddress(), local.getPort(), true), backlog, changed);
        } finally {
            host.unlock();
        }
    }

    // ------------------------------------------------------------------ connecting

    /**
     * Starts a connection attempt and returns at once. The wildcard address stands for the loopback address.
     *
     * @param local the local address and port, or null for any
     * @param changed runs under the host's lock whenever the connection changes
     * @throws NoRouteToHostException if the host has no route to the address
     * @throws BindException if the local address is not the host's, or no local port is free
     */
    public TcpConnection connect(InetSocketAddress remote, @Nullable InetSocketAddress local, Runnable changed)
            throws IOException {
        IpAddress target = destination(remote.getAddress());
        IpAddress source = source(local == null ? null : ownAddress(local.getAddress()), target);
        host.lock();
        try {
            host.requireOpen();
            IntFunction<@Nullable TcpConnection> fromPort =
                    port -> host.tcp().connectFrom(source, port, target, remote.getPort(), changed);
            int ownPort = local == null ? 0 : local.getPort();
            // A full budget refuses every port, so one attempt is enough to count the refusal.
            TcpConnection connection = ownPort != 0 || host.budget().isFull()
                    ? fromPort.apply(ownPort)
                    : bindings.tryEphemeralPorts(fromPort);
            if (connection == null) {
                throw host.budget().isFull()
                        ? new SocketException("No buffer space available")
                        : new BindException("Cannot assign requested address");
            }
            return connection;
        } finally {
            host.unlock();
        }
    }

    /** Returns the address that packets for the given one are sent to. */
    static IpAddress destination(InetAddress address) {
        IpAddress given = IpAddress.of(address);
        return address.isAnyLocalAddress() ? Loopback.like(given) : given;
    }

    private IpAddress source(@Nullable IpAddress bound, IpAddress target) throws NoRouteToHostException {
        List<IpAddress> candidates =
                Loopback.is(target) ? List.of(target) : routes.hasRoute(target) ? addresses : List.of();
        for (IpAddress own : candidates) {
            if (own.isIpv4() == target.isIpv4() && (bound == null || bound.equals(own))) {
                return own;
            }
        }
        throw new NoRouteToHostException("Network is unreachable");
    }

    /**
     * Fails a connection attempt that has had no response for {@link #NEIGHBOR_TIMEOUT}, if the address is unassigned.
     * Checking earlier would fail attempts that merely race with the announcement of a new endpoint. May block briefly,
     * and must be called without the host's lock.
     */
    public void requireNeighbor(InetAddress address) throws NoRouteToHostException {
        if (routes.isUnassigned(IpAddress.of(address))) {
            throw new NoRouteToHostException("No route to host");
        }
    }

    // ------------------------------------------------------------------ closing

    /**
     * Closes a connection as the JDK closes a socket on Linux. Blocks only if {@code lingerSeconds} is positive.
     *
     * @param lingerSeconds the value of SO_LINGER. If negative, the remaining data is sent in the background. If 0, the connection is reset. If positive, this method also waits that
     *     long for the peer to acknowledge everything
     */
    public void close(TcpConnection connection, int lingerSeconds) {
        host.lock();
        try {
            connection.onChange(() -> {});
            if (host.isClosed()) {
                connection.abort(); // A FIN would make a truncated stream look complete.
            } else if (lingerSeconds == 0) {
                afterSending(connection::abort);
            } else {
                connection.end();
                // This resets the connection if it has unread data (RFC 2525 section 2.17).
                afterSending(connection::close);
                linger(connection, lingerSeconds);
            }
        } finally {
            host.unlock();
        }
    }

    private void linger(TcpConnection connection, int seconds) {
        if (seconds < 0) {
            return;
        }
        Condition changed = host.newCondition();
        connection.onChange(changed::signalAll);
        Deadline deadline = host.deadline(Duration.ofSeconds(seconds));
        try {
            while (isFinUnacknowledged(connection) && !deadline.isExpired()) {
                deadline.await(host, changed);
            }
        } catch (InterruptedIOException e) {
            // The connection is closed either way. The data goes out in the background, and the interrupt stays set.
        }
    }

    /** Returns whether the output is shut down and the peer has not yet acknowledged all of it. */
    static boolean isFinUnacknowledged(TcpConnection connection) {
        TcpState state = connection.state();
        return state == TcpState.FIN_WAIT_1 || state == TcpState.CLOSING || state == TcpState.LAST_ACK;
    }

    /**
     * Runs the last step of a close once the worker has fetched what can be sent now. A kernel transmits during {@code write} and {@code close}, so the last message and the FIN precede
     * any reset. Here they wait for the worker, and an earlier reset would discard them.
     */
    private void afterSending(Runnable step) {
        if (host.tcp().isWaiting()) {
            pendingCloses.add(new PendingClose(step, host.polls() + MAX_POLLS_BEFORE_CLOSE));
        } else {
            step.run();
        }
    }

    /** Called under the host's lock after the worker has fetched a batch. */
    void afterPoll() {
        while (!pendingCloses.isEmpty()
                && (!host.tcp().isWaiting() || pendingCloses.element().lastPoll() <= host.polls())) {
            pendingCloses.remove().step().run();
        }
    }

    /** Returns whether the worker must poll again to finish a close. The caller holds the host's lock. */
    boolean hasPendingCloses() {
        return !pendingCloses.isEmpty();
    }
}

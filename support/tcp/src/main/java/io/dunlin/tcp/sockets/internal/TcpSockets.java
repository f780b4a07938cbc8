package io.dunlin.tcp.sockets.internal;

import io.dunlin.tcp.GroupAddresses;
import io.dunlin.tcp.Loopback;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpFailure;
import io.dunlin.tcp.TcpListener;
import io.dunlin.tcp.TcpState;
import io.dunlin.tcp.sockets.internal.PortBindings.Binding;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketImpl;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Implements the socket semantics that an operating system provides on top of TCP: binding of local addresses and
 * ports, routing errors, and SO_LINGER. The {@code java.net} sockets and the Netty channels of a {@link SocketStack}
 * both use this class, so they behave consistently. Thread-safe.
 */
public final class TcpSockets {
    /**
     * How long a connection attempt waits for a response before {@link #requireNeighbor} checks whether the destination
     * exists. This matches the ARP resolution timeout on Linux.
     */
    public static final Duration NEIGHBOR_TIMEOUT = Duration.ofSeconds(3);

    /** Linux's default somaxconn. */
    private static final int MAX_BACKLOG = 4096;

    /** The multicast and broadcast addresses, to which no connection can be made. */
    private static final GroupAddresses GROUPS = GroupAddresses.withBroadcasts(List.of());

    /**
     * The timeout for a deferred close, measured in data path worker polls. The close waits at most this many polls for
     * pending data to be sent, so it completes even if the socket stack is continuously busy.
     */
    private static final int MAX_POLLS_BEFORE_CLOSE = 8;

    private final SocketStack host;
    private final List<IpAddress> addresses;
    private final Routes routes;

    // Guarded by the socket stack's lock.
    private final PortBindings bindings;
    private final Queue<PendingClose> pendingCloses = new ArrayDeque<>();

    /** The host name of each outgoing connection that was not dialed by its address. */
    private final Map<TcpConnection, String> dialedNames = Collections.synchronizedMap(new WeakHashMap<>());

    /** Guarded by the socket stack's lock. */
    private final Map<TcpConnection, Integer> stalls = new WeakHashMap<>();

    /**
     * A deferred close operation.
     *
     * @param lastPoll the deadline, as a worker poll count. At this count the operation runs even if data is still
     *     waiting to be sent
     */
    private record PendingClose(Runnable step, long lastPoll) {}

    TcpSockets(SocketStack host, List<IpAddress> addresses, Routes routes, RandomGenerator random) {
        this.host = host;
        this.addresses = addresses;
        this.routes = routes;
        this.bindings = new PortBindings(random);
    }

    /**
     * Returns a new implementation of a blocking socket, for a {@link java.net.SocketImplFactory}.
     *
     * @param isServer whether it belongs to a {@link java.net.ServerSocket}
     */
    public SocketImpl newSocketImpl(boolean isServer) {
        return new SocketOverTcp(host, isServer);
    }

    // ------------------------------------------------------------------ binding and listening

    PortBindings bindings() {
        return bindings;
    }

    /** Binds a local address and port. The caller must hold the socket stack's lock. */
    Binding bind(InetAddress address, int port, boolean isReusable) throws BindException {
        return bindings.bind(localAddress(address), port == 0 ? unusedPort() : port, isReusable);
    }

    /**
     * Returns an ephemeral port that no connection uses. The port cannot be shared with other connections, because the
     * socket's remote address is not known yet.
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
    private @Nullable IpAddress localAddress(InetAddress address) throws BindException {
        if (address.isAnyLocalAddress()) {
            return null;
        }
        IpAddress localIp = IpAddress.of(address);
        if (!addresses.contains(localIp) && !Loopback.is(localIp)) {
            throw new BindException("Cannot assign requested address");
        }
        return localIp;
    }

    /**
     * Listens on a bound port, which is released when the listener is closed. The caller must hold the socket stack's
     * lock.
     */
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
     * @param changed called with the socket stack's lock held whenever a connection can be accepted, and when the
     *     listener is closed
     * @throws BindException if the address is not a local address, or the port is in use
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

    /** Returns whether a socket listens on the given port of the wildcard address. */
    public boolean isListeningOnWildcard(int port) {
        host.lock();
        try {
            return bindings.hasWildcardListener(port);
        } finally {
            host.unlock();
        }
    }

    // ------------------------------------------------------------------ connecting

    /**
     * Starts a connection attempt without blocking. A wildcard remote address is treated as the loopback address.
     *
     * @param local the local address and port, or null to choose them automatically
     * @param changed called with the socket stack's lock held whenever the connection's state changes or it may have
     *     become readable or writable
     * @throws NoRouteToHostException if there is no route to the remote address
     * @throws BindException if the local address does not belong to this socket stack, or no local port is free
     */
    public TcpConnection connect(InetSocketAddress remote, @Nullable InetSocketAddress local, Runnable changed)
            throws IOException {
        IpAddress target = destination(remote.getAddress());
        String name = nameOf(remote.getAddress());
        host.lock();
        try {
            IpAddress source = source(local == null ? null : localAddress(local.getAddress()), target);
            host.requireOpen();
            if (name != null && routes.hasLost(name, target)) {
                throw new NoRouteToHostException(
                        "No route to host: " + target + " no longer belongs to " + name + ": resolve the name again");
            }
            IntFunction<@Nullable TcpConnection> fromPort =
                    port -> host.tcp().connectFrom(source, port, target, remote.getPort(), changed);
            int ownPort = local == null ? 0 : local.getPort();
            // If the memory budget is exhausted, every port would fail. Try only once, so that the failure is counted
            // only once.
            TcpConnection connection =
                    ownPort != 0 || host.budget().isFull() ? fromPort.apply(ownPort) : fromEphemeralPort(fromPort);
            if (connection == null) {
                throw host.budget().isFull()
                        ? new SocketException("No buffer space available")
                        : new BindException("Cannot assign requested address");
            }
            if (name != null) {
                dialedNames.put(connection, name);
            }
            return connection;
        } finally {
            host.unlock();
        }
    }

    /**
     * Shares a port between destinations only if it must. Two destinations can be the same backend, behind a virtual IP
     * and under its own address, which could not tell the connections apart.
     */
    private @Nullable TcpConnection fromEphemeralPort(IntFunction<@Nullable TcpConnection> fromPort) {
        TcpConnection unshared =
                bindings.tryEphemeralPorts(port -> host.tcp().isDialingFrom(port) ? null : fromPort.apply(port));
        return unshared != null ? unshared : bindings.tryEphemeralPorts(fromPort);
    }

    /** Returns whether a connection from a local port to a destination exists, in any state. */
    public boolean hasConnection(int ownPort, InetSocketAddress remote) {
        IpAddress target = destination(remote.getAddress());
        return host.withTcp(tcp -> (Loopback.is(target) ? List.of(target) : addresses)
                .stream().anyMatch(local -> tcp.hasConnection(local, ownPort, target, remote.getPort())));
    }

    /** Returns the name from which an address was resolved, without a reverse lookup. */
    private static @Nullable String nameOf(InetAddress address) {
        String name = new InetSocketAddress(address, 0).getHostString();
        return name.equals(address.getHostAddress()) ? null : name;
    }

    /** Implements {@link SocketHosts#onReassigned}. */
    void onReassigned(Set<IpAddress> remotes) {
        host.lock();
        try {
            for (TcpConnection each : host.tcp().connections()) {
                String name = dialedNames.get(each);
                if (remotes.contains(each.remoteAddress())
                        && (each.state() != TcpState.SYN_SENT
                                || name != null && routes.hasLost(name, each.remoteAddress()))) {
                    each.onPeerGone();
                }
            }
        } finally {
            host.unlock();
        }
    }

    /** Adds the cause to the message of a failed connection attempt, if a subnet hides the host. */
    String withOverlap(String message, InetAddress address) {
        return message
                + overlap(nameOf(address), IpAddress.of(address))
                        .map(": "::concat)
                        .orElse("");
    }

    private Optional<String> overlap(@Nullable String name, IpAddress address) {
        return name == null || addresses.contains(address) ? Optional.empty() : routes.overlap(name, address);
    }

    /** Returns the JDK's exception for a failed connection attempt. If the cause is known, it follows the message. */
    public IOException exceptionFor(TcpFailure failure, TcpConnection attempt) {
        IOException plain = failure.toException();
        Optional<String> cause = plain instanceof ConnectException
                ? routes.causeOf(failure, attempt.localAddress(), attempt.remoteAddress(), attempt.remotePort())
                        .or(() -> overlap(dialedNames.get(attempt), attempt.remoteAddress()))
                : Optional.empty();
        return cause.isEmpty() ? plain : new ConnectException(plain.getMessage() + ": " + cause.get());
    }

    /**
     * Returns the effective destination address: the loopback address if the given address is the wildcard address, and
     * otherwise the given address.
     */
    public static IpAddress destination(InetAddress address) {
        IpAddress given = IpAddress.of(address);
        return address.isAnyLocalAddress() ? Loopback.like(given) : given;
    }

    private IpAddress source(@Nullable IpAddress bound, IpAddress target) throws NoRouteToHostException {
        boolean hasRoute = !GROUPS.contains(target) && routes.hasRoute(target);
        List<IpAddress> candidates = Loopback.is(target) ? List.of(target) : hasRoute ? addresses : List.of();
        for (IpAddress localIp : candidates) {
            if (localIp.isIpv4() == target.isIpv4() && (bound == null || bound.equals(localIp))) {
                return localIp;
            }
        }
        throw new NoRouteToHostException("Network is unreachable");
    }

    /**
     * Throws {@link NoRouteToHostException} if the address is in a directly attached subnet but is not assigned to any
     * endpoint. Call this method once a connection attempt has had no response for {@link #NEIGHBOR_TIMEOUT}; an
     * earlier check could fail because a new endpoint has not been announced yet. May block briefly, and must be called
     * without holding the socket stack's lock.
     */
    public void requireNeighbor(InetAddress address) throws NoRouteToHostException {
        if (routes.isUnassigned(IpAddress.of(address))) {
            throw new NoRouteToHostException(withOverlap("No route to host", address));
        }
    }

    // ------------------------------------------------------------------ closing

    /**
     * Closes a connection with the same semantics as closing a JDK socket on Linux. Blocks only if
     * {@code lingerSeconds} is positive.
     *
     * @param lingerSeconds the value of SO_LINGER. If negative, the remaining data is sent in the background. If 0, the
     *     connection is reset. If positive, this method also waits up to that many seconds for the peer to acknowledge
     *     all data
     */
    public void close(TcpConnection connection, int lingerSeconds) {
        host.lock();
        try {
            connection.onChange(() -> {});
            if (host.isClosed()) {
                // Send a RST, because a FIN would make the peer mistake the truncated stream for a complete one.
                connection.abort();
            } else if (host.isExiting()) {
                return; // The connection is already delivering its pending data.
            } else if (lingerSeconds == 0) {
                afterSending(connection::abort);
            } else {
                connection.end();
                // TcpConnection.close() resets the connection if it has unread data (RFC 2525 section 2.17).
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
        StackCondition changed = host.newCondition();
        connection.onChange(changed::signalAll);
        Deadline deadline = host.deadline(Duration.ofSeconds(seconds));
        try {
            while (isFinUnacknowledged(connection) && !deadline.isExpired()) {
                deadline.await(host, changed);
            }
        } catch (InterruptedIOException e) {
            // Stop lingering. The remaining data is sent in the background, and the thread's interrupt status remains
            // set.
        }
    }

    /**
     * Returns the sequence number at which a {@link Drain} has given up on each stalled connection, so that the next one does
     * not wait through the same stall. The caller must hold the socket stack's lock.
     */
    Map<TcpConnection, Integer> stalls() {
        return stalls;
    }

    /** See {@link Routes#closedByPeers}. */
    List<TcpConnection> closedByPeers(List<TcpConnection> connections) {
        return routes.closedByPeers(connections);
    }

    /** See {@link Routes#isVacant}. */
    boolean isVacant(IpAddress address) {
        return routes.isVacant(address);
    }

    /** See {@link Routes#isOutForGood}. */
    boolean isOutForGood() {
        return routes.isOutForGood();
    }

    /** Returns whether the connection's output is shut down and the peer has not yet acknowledged the FIN. */
    static boolean isFinUnacknowledged(TcpConnection connection) {
        TcpState state = connection.state();
        return state == TcpState.FIN_WAIT_1 || state == TcpState.CLOSING || state == TcpState.LAST_ACK;
    }

    /**
     * Defers the final step of closing a connection until the data path worker has sent the pending segments. A kernel
     * transmits during {@code write} and {@code close}, so the last data and the FIN always precede any RST. In this
     * stack, those segments wait for the worker's next poll, and resetting the connection before then would discard
     * them.
     */
    private void afterSending(Runnable step) {
        if (host.tcp().isWaiting()) {
            pendingCloses.add(new PendingClose(step, host.polls() + MAX_POLLS_BEFORE_CLOSE));
        } else {
            step.run();
        }
    }

    /**
     * Runs the deferred close operations that are due. Called with the socket stack's lock held, after the data path
     * worker has polled for packets.
     */
    void afterPoll() {
        while (!pendingCloses.isEmpty()
                && (!host.tcp().isWaiting() || pendingCloses.element().lastPoll() <= host.polls())) {
            pendingCloses.remove().step().run();
        }
    }

    /**
     * Returns whether any deferred close is waiting for another poll by the data path worker. The caller must hold the
     * socket stack's lock.
     */
    boolean hasPendingCloses() {
        return !pendingCloses.isEmpty();
    }
}

package io.dunlin.docker.dns;

import io.dunlin.common.pacing.FairPermits;
import io.dunlin.common.threads.AcceptLoop;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.lb.dns.upstream.internal.StreamMessages;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.io.linux.internal.PortRedirect;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The DNS proxy in one container's network namespace. It intercepts the queries that the container sends to Docker's
 * embedded resolver. Thread-safe.
 */
final class DnsProxy implements Closeable {
    /**
     * The proxy's listen address. The port is fixed and lies above Linux's ephemeral port range. A fixed port keeps
     * conntrack entries valid across a node restart, which matters for clients that reuse their socket.
     */
    static final InetSocketAddress ADDRESS =
            new InetSocketAddress(IpAddress.parse("127.0.0.12").toInetAddress(), 61_053);

    private static final String TABLE = "dunlin-dns";
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** The concurrency limit per container, in semaphore permits. A pending UDP query holds one permit. */
    private static final int PERMITS = 256;

    /**
     * The number of semaphore permits held by one TCP connection. A connection costs more than a UDP query, because DNS
     * messages over TCP may be larger.
     */
    private static final int PERMITS_PER_CONNECTION = 8;

    /** Resolves the DNS queries of one container against its overlay networks. */
    @FunctionalInterface
    interface Names {
        /** Looks up a query. Returns empty if the message is not a query. */
        Optional<Lookup> lookUp(byte[] query, boolean isStream);
    }

    /**
     * The resources shared by all DNS proxies on a node.
     *
     * @param permits limits the total number of pending queries and connections across all containers, by network
     */
    record Shared(Supervisor supervisor, FairPermits<String> permits, LongSupplier nanoClock) {}

    private final String network;
    private final Names names;
    private final Shared shared;
    private final Consumer<String> errors;
    private final EmbeddedResolver docker;
    private final Semaphore permits = new Semaphore(PERMITS);
    private final Set<SocketChannel> connections = ConcurrentHashMap.newKeySet();
    private final DatagramChannel datagrams;
    private final ServerSocketChannel listener;
    private final PortRedirect redirect;

    /**
     * Starts the proxy, and redirects the container's DNS queries to it.
     *
     * @param network the network whose share of the permits the container uses
     * @param errors receives errors that affect individual queries
     */
    DnsProxy(NetworkNamespace namespace, String network, Names names, Shared shared, Consumer<String> errors)
            throws IOException {
        this.network = network;
        this.names = names;
        this.shared = shared;
        this.errors = errors;
        this.docker = new EmbeddedResolver(namespace, ADDRESS.getAddress(), shared.nanoClock());
        this.datagrams = namespace.call(() -> DatagramChannel.open(StandardProtocolFamily.INET));
        try {
            this.listener = namespace.call(() -> ServerSocketChannel.open(StandardProtocolFamily.INET));
            try {
                datagrams.bind(ADDRESS);
                listener.bind(ADDRESS);
                this.redirect = PortRedirect.add(namespace, TABLE, EmbeddedResolver.ADDRESS, ADDRESS);
            } catch (IOException | RuntimeException e) {
                listener.close();
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            datagrams.close();
            throw e;
        }
        boolean isStarted = false;
        try {
            ByteBuffer buffer = ByteBuffer.allocate(Lookup.MAX_DATAGRAM);
            start("docker-dns-udp", () -> {
                // A container's query can make this fail, which is no fault of the node.
                if (!attempt(() -> receive(buffer))) {
                    LockSupport.parkNanos(RETRY_DELAY.toNanos());
                }
                return datagrams.isOpen();
            });
            start("docker-dns-tcp", new AcceptLoop<SocketChannel>(listener::isOpen, listener::accept, this::admit));
            isStarted = true;
        } finally {
            if (!isStarted) {
                close(); // Without its threads, the redirect would cut the container off from all names.
            }
        }
    }

    /** Starts a loop that ends when its channel is closed. It is never interrupted, because that would close the channel. */
    private void start(String name, Loop.Step step) {
        shared.supervisor()
                .loop(name, Loop.OnFailure.RESTART, step)
                .wakeWith(() -> {})
                .start();
    }

    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    private boolean attempt(Step step) {
        try {
            step.run();
            return true;
        } catch (ClosedChannelException e) {
            return false; // The proxy was closed.
        } catch (IOException | RuntimeException e) {
            errors.accept(e.toString());
            return false;
        }
    }

    private void receive(ByteBuffer buffer) throws IOException {
        SocketAddress client = datagrams.receive(buffer.clear());
        var query = new byte[buffer.position()];
        buffer.get(0, query);
        Lookup lookup = names.lookUp(query, false).orElse(null);
        if (lookup == null) {
            return;
        }
        if (!lookup.needsDocker()
                || !spawn(1, () -> datagrams.send(ByteBuffer.wrap(queryDocker(lookup, query, false)), client))) {
            datagrams.send(ByteBuffer.wrap(lookup.withoutDocker()), client);
        }
    }

    private void admit(SocketChannel connection) throws IOException {
        if (!spawn(PERMITS_PER_CONNECTION, () -> serve(connection))) {
            connection.close();
        }
    }

    private void serve(SocketChannel connection) throws IOException {
        connections.add(connection);
        try (connection) {
            while (listener.isOpen()) {
                byte[] query = StreamMessages.read(connection.socket(), IDLE_TIMEOUT.toNanos(), shared.nanoClock());
                Lookup lookup = query == null ? null : names.lookUp(query, true).orElse(null);
                if (query == null || lookup == null) {
                    return;
                }
                byte[] response = lookup.needsDocker() ? queryDocker(lookup, query, true) : lookup.withoutDocker();
                connection.socket().getOutputStream().write(StreamMessages.framed(response, response.length));
            }
        } finally {
            connections.remove(connection);
        }
    }

    private byte[] queryDocker(Lookup lookup, byte[] query, boolean isStream) {
        try {
            return lookup.with(isStream ? docker.overTcp(query) : docker.overUdp(query), isStream);
        } catch (IOException e) {
            errors.accept("Docker's resolver did not respond: " + e);
            return lookup.withoutDocker();
        }
    }

    /**
     * Runs an I/O operation on a new thread. Returns false if that would exceed the container's concurrency
     * limit, or its network's share of the node's.
     */
    private boolean spawn(int cost, Step step) {
        if (!permits.tryAcquire(cost)) {
            errors.accept("the container has too many pending queries");
            return false;
        }
        if (!shared.permits().tryAcquire(network, cost)) {
            permits.release(cost);
            errors.accept("the containers of network " + network + " on this host have too many pending queries");
            return false;
        }
        boolean isSpawned = false;
        try {
            var _ = shared.supervisor().spawn("docker-dns-query", () -> {
                try {
                    var _ = attempt(step);
                } finally {
                    release(cost);
                }
            });
            isSpawned = true;
        } finally {
            if (!isSpawned) {
                release(cost);
            }
        }
        return true;
    }

    private void release(int cost) {
        shared.permits().release(network, cost);
        permits.release(cost);
    }

    /** Stops the proxy and removes the redirect, so that the container's queries go directly to Docker's resolver. */
    @Override
    public void close() throws IOException {
        try (datagrams;
                listener) {
            redirect.close();
        } finally {
            for (SocketChannel connection : connections) {
                connection.close();
            }
        }
    }
}

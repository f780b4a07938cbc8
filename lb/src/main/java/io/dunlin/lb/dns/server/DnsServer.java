package io.dunlin.lb.dns.server;

import io.dunlin.lb.dns.DnsResponder;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.upstream.Forwarder;
import io.dunlin.lb.dns.upstream.StreamMessages;
import io.dunlin.vxlan.threads.BlockingThreads;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A DNS server that serves one overlay network's names. It listens on a host address, over UDP and TCP. One platform
 * thread processes datagrams sequentially. Each TCP connection has a virtual thread, which answers its queries in order
 * (RFC 7766).
 */
public final class DnsServer implements AutoCloseable {
    /**
     * The maximum number of attempts to find an ephemeral port that is free for both UDP and TCP. The first attempt
     * nearly always succeeds.
     */
    private static final int BIND_ATTEMPTS = 16;

    /** The maximum number of concurrent connections. Additional connections are closed. */
    static final int MAX_CONNECTIONS = 256;

    /** The idle timeout of a connection (RFC 7766 section 6.2.3). */
    private static final long IDLE_NANOS = 10_000_000_000L;

    /**
     * The delay before retrying after {@code accept} fails, which usually means that file descriptors are exhausted.
     */
    private static final long ACCEPT_BACKOFF_NANOS = 100_000_000L;

    /** Unlike a channel, this socket stays open if an interrupted thread sends, as those of a closing forwarder do. */
    private final DatagramSocket datagrams;

    private final ServerSocket listener;
    private final Supplier<Zone> zone;
    private final Forwarder forwarder;
    private final LongSupplier nanoClock;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isZoneFailing = new AtomicBoolean();
    private volatile boolean isClosed;

    private DnsServer(
            DatagramSocket datagrams,
            ServerSocket listener,
            Supplier<Zone> zone,
            Forwarder forwarder,
            LongSupplier nanoClock) {
        this.datagrams = datagrams;
        this.listener = listener;
        this.zone = zone;
        this.forwarder = forwarder;
        this.nanoClock = nanoClock;
    }

    /**
     * Starts a server.
     *
     * @param address the address to bind; with port 0 the kernel chooses a port, the same for both protocols
     * @param zone supplies the network's current DNS zone for each query, and must not block. While it throws or returns
     *     null, queries get SERVFAIL; the first failure goes to the uncaught exception handler
     * @param forwarder the forwarder for external names, which is not closed with the server
     * @param nanoClock a monotonic clock, in nanoseconds
     */
    public static DnsServer start(
            InetSocketAddress address, Supplier<Zone> zone, Forwarder forwarder, LongSupplier nanoClock)
            throws IOException {
        Objects.requireNonNull(address, "address");
        Objects.requireNonNull(zone, "zone");
        Objects.requireNonNull(forwarder, "forwarder");
        Objects.requireNonNull(nanoClock, "nanoClock");
        for (int attempt = 1; ; attempt++) {
            try {
                return startOnce(address, zone, forwarder, nanoClock);
            } catch (BindException e) {
                if (address.getPort() != 0 || attempt == BIND_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static DnsServer startOnce(
            InetSocketAddress address, Supplier<Zone> zone, Forwarder forwarder, LongSupplier nanoClock)
            throws IOException {
        DatagramSocket datagrams = new DatagramSocket(address);
        try {
            var listener = new ServerSocket(datagrams.getLocalPort(), MAX_CONNECTIONS, address.getAddress());
            var server = new DnsServer(datagrams, listener, zone, forwarder, nanoClock);
            Thread.ofPlatform().name("dunlin-dns-udp").daemon().start(server::answerDatagrams);
            BlockingThreads.builder().name("dunlin-dns-tcp").start(server::accept);
            return server;
        } catch (IOException | RuntimeException e) {
            datagrams.close();
            throw e;
        }
    }

    /** Returns the address on which the server listens. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.getLocalSocketAddress();
    }

    private void answerDatagrams() {
        var responder = new DnsResponder();
        var buffer = new byte[DnsResponder.MAX_MESSAGE];
        Memory memory = Memory.of(buffer);
        var packet = new DatagramPacket(buffer, buffer.length);
        while (!isClosed) {
            try {
                answerDatagram(responder, memory, packet);
            } catch (IOException | OutOfMemoryError | InternalError e) {
                // The server was closed, or sending one response failed, which does not affect other queries.
                rethrowIfUnexpected(e);
            }
        }
    }

    private void answerDatagram(DnsResponder responder, Memory memory, DatagramPacket packet) throws IOException {
        packet.setLength(memory.size());
        datagrams.receive(packet);
        var client = (InetSocketAddress) packet.getSocketAddress();
        int length = packet.getLength();
        Zone current = currentZone();
        int answer = current == null
                ? responder.fail(memory, 0, length)
                : responder.answerDatagram(memory, 0, length, memory.size(), current);
        if (answer == DnsResponder.ASK_UPSTREAM) {
            byte[] query = memory.toArray(0, length);
            if (forwarder.forward(client.getAddress(), query, false, received -> send(query, received, client))) {
                return;
            }
            answer = responder.fail(memory, 0, length);
        }
        if (answer > 0) {
            packet.setLength(answer);
            datagrams.send(packet);
        }
    }

    /** Returns null if the supplier fails, and reports the first of consecutive failures. */
    private @Nullable Zone currentZone() {
        try {
            Zone current = Objects.requireNonNull(zone.get(), "the zone supplier of a DnsServer returned null");
            isZoneFailing.setRelease(false); // Pairs with getAndSet below.
            return current;
        } catch (RuntimeException e) {
            if (!isZoneFailing.getAndSet(true)) {
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
            }
            return null;
        }
    }

    private void send(byte[] query, byte @Nullable [] received, InetSocketAddress client) {
        byte[] answer = received == null ? failed(query) : received;
        try {
            datagrams.send(new DatagramPacket(answer, answer.length, client));
        } catch (IOException e) {
            // The response could not be sent; the client will retry its query.
        }
    }

    private static byte[] failed(byte[] query) {
        Memory memory = Memory.of(Arrays.copyOf(query, Math.max(query.length, 512)));
        return memory.toArray(0, new DnsResponder().fail(memory, 0, query.length));
    }

    private void accept() {
        while (!isClosed) {
            try {
                Socket connection = listener.accept();
                if (connections.size() >= MAX_CONNECTIONS) {
                    connection.close();
                    continue;
                }
                connections.add(connection);
                if (isClosed) { // close() may have missed this connection.
                    connection.close();
                    return;
                }
                BlockingThreads.builder().name("dunlin-dns-connection").start(() -> serve(connection));
            } catch (IOException | OutOfMemoryError | InternalError e) {
                rethrowIfUnexpected(e);
                if (!isClosed) {
                    LockSupport.parkNanos(ACCEPT_BACKOFF_NANOS); // UDP queries are still answered during the pause.
                }
            }
        }
    }

    /** Rethrows an {@link InternalError}, unless it only wraps the error of a full heap. */
    private static void rethrowIfUnexpected(Throwable failure) {
        if (failure instanceof InternalError error && !(error.getCause() instanceof OutOfMemoryError)) {
            throw error;
        }
    }

    private void serve(Socket connection) {
        var responder = new DnsResponder();
        var memory = Memory.of(new byte[DnsResponder.MAX_MESSAGE]);
        try (connection) {
            connection.setTcpNoDelay(true);
            byte[] query = StreamMessages.read(connection, IDLE_NANOS, nanoClock);
            while (query != null) {
                byte[] answer = answer(responder, memory, query, connection);
                if (answer.length == 0) {
                    return;
                }
                connection.getOutputStream().write(StreamMessages.framed(answer, answer.length));
                query = StreamMessages.read(connection, IDLE_NANOS, nanoClock);
            }
        } catch (IOException e) {
            // The peer has disconnected.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            connections.remove(connection);
        }
    }

    /** Returns the response to a message, or an empty array if the message is not a query. */
    private byte[] answer(DnsResponder responder, Memory memory, byte[] query, Socket connection)
            throws InterruptedException {
        memory.put(0, query);
        Zone current = currentZone();
        int answer = current == null
                ? responder.fail(memory, 0, query.length)
                : responder.answerStream(memory, 0, query.length, memory.size(), current);
        if (answer == DnsResponder.ASK_UPSTREAM) {
            BlockingQueue<byte[]> answers = new ArrayBlockingQueue<>(1);
            if (forwarder.forward(
                    connection.getInetAddress(),
                    query,
                    true,
                    received -> answers.add(received == null ? failed(query) : received))) {
                return answers.take();
            }
            answer = responder.fail(memory, 0, query.length);
        }
        return answer > 0 ? memory.toArray(0, answer) : new byte[0];
    }

    /** Stops the server and closes all connections. Idempotent. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        datagrams.close();
        listener.close();
        for (Socket connection : connections) {
            connection.close();
        }
    }
}

package io.dunlin.lb.dns.server;

import io.dunlin.common.threads.AcceptLoop;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.lb.dns.DnsResponder;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.upstream.Forwarder;
import io.dunlin.lb.dns.upstream.internal.StreamMessages;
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
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A DNS server that serves one overlay network's names. It listens on a host address, over UDP and TCP. One platform
 * thread processes datagrams sequentially. Each TCP connection has a thread, which answers its queries in order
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

    /** Unlike a channel, this socket stays open if an interrupted thread sends, as those of a closing forwarder do. */
    private final DatagramSocket datagrams;

    private final ServerSocket listener;
    private final Supplier<Zone> zone;
    private final Forwarder forwarder;
    private final LongSupplier nanoClock;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isZoneFailing = new AtomicBoolean();
    private final Supervisor supervisor;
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
        this.supervisor = new Supervisor(nanoClock, DnsServer::report);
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
        ServerSocket listener = null;
        boolean isStarted = false;
        try {
            listener = new ServerSocket(datagrams.getLocalPort(), MAX_CONNECTIONS, address.getAddress());
            var server = new DnsServer(datagrams, listener, zone, forwarder, nanoClock);
            server.startLoops();
            isStarted = true;
            return server;
        } finally {
            if (!isStarted) {
                datagrams.close();
                if (listener != null) {
                    listener.close();
                }
            }
        }
    }

    /** Each loop ends when its socket is closed. */
    private void startLoops() {
        var responder = new DnsResponder();
        var buffer = new byte[DnsResponder.MAX_MESSAGE];
        Memory memory = Memory.of(buffer);
        var packet = new DatagramPacket(buffer, buffer.length);
        Loop.Step answer = () -> {
            try {
                answerDatagram(responder, memory, packet);
            } catch (IOException _) {
                // The server was closed, or sending one response failed, which must not delay other queries.
            }
            return !datagrams.isClosed();
        };
        supervisor.loop("dunlin-dns-udp", Loop.OnFailure.RESTART, answer).start();
        var accept = new AcceptLoop<Socket>(() -> !listener.isClosed(), listener::accept, this::admit);
        supervisor.loop("dunlin-dns-tcp", Loop.OnFailure.RESTART, accept).start();
    }

    /**
     * Passes a failure to the default uncaught exception handler, unless it is a shortage of descriptors, memory or threads.
     * That passes, and some applications exit in the handler.
     */
    private static void report(String thread, Throwable failure) {
        if (failure instanceof IOException || Supervisor.isOutOfMemory(failure)) {
            System.getLogger(DnsServer.class.getName()).log(System.Logger.Level.DEBUG, thread + " has failed", failure);
        } else {
            Thread current = Thread.currentThread();
            Objects.requireNonNull(current.getThreadGroup()).uncaughtException(current, failure);
        }
    }

    /** Returns the address on which the server listens. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.getLocalSocketAddress();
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

    private void admit(Socket connection) throws IOException {
        boolean isServed = false;
        try {
            // The connection is added before the check, because close() could otherwise miss it.
            if (connections.size() < MAX_CONNECTIONS && connections.add(connection) && !isClosed) {
                var _ = supervisor.spawn("dunlin-dns-connection", () -> serve(connection));
                isServed = true;
            }
        } finally {
            if (!isServed) {
                connections.remove(connection);
                connection.close();
            }
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            var responder = new DnsResponder();
            var memory = Memory.of(new byte[DnsResponder.MAX_MESSAGE]);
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

package io.dunlin.lb.dns.server;

import io.dunlin.lb.dns.DnsResponder;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.upstream.Forwarder;
import io.dunlin.lb.dns.upstream.StreamMessages;
import io.dunlin.vxlan.threads.BlockingThreads;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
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

    private final DatagramChannel datagrams;
    private final ServerSocket listener;
    private final Supplier<Zone> zone;
    private final Forwarder forwarder;
    private final LongSupplier nanoClock;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    private DnsServer(
            DatagramChannel datagrams,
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
     * @param zone supplies the network's current DNS zone for each query
     * @param forwarder the forwarder for external names, which is not closed with the server
     * @param nanoClock a monotonic clock, in nanoseconds
     */
    public static DnsServer start(
            InetSocketAddress address, Supplier<Zone> zone, Forwarder forwarder, LongSupplier nanoClock)
            throws IOException {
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
        DatagramChannel datagrams = DatagramChannel.open();
        try {
            datagrams.bind(address);
            int port = ((InetSocketAddress) datagrams.getLocalAddress()).getPort();
            var listener = new ServerSocket(port, MAX_CONNECTIONS, address.getAddress());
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
        Memory memory = Memory.allocate(DnsResponder.MAX_MESSAGE);
        ByteBuffer buffer = memory.segment().asByteBuffer();
        while (!isClosed) {
            try {
                answerDatagram(responder, memory, buffer);
            } catch (AsynchronousCloseException e) {
                return;
            } catch (IOException | OutOfMemoryError e) {
                // Sending one response failed. Other queries are not affected, so keep serving.
            }
        }
    }

    private void answerDatagram(DnsResponder responder, Memory memory, ByteBuffer buffer) throws IOException {
        var client = (InetSocketAddress) datagrams.receive(buffer.clear());
        int length = buffer.position();
        int answer = responder.answerDatagram(memory, 0, length, memory.size(), zone.get());
        if (answer == DnsResponder.ASK_UPSTREAM) {
            byte[] query = memory.toArray(0, length);
            if (forwarder.forward(client.getAddress(), query, false, received -> send(query, received, client))) {
                return;
            }
            answer = responder.fail(memory, 0, length);
        }
        if (answer > 0) {
            datagrams.send(buffer.clear().limit(answer), client);
        }
    }

    private void send(byte[] query, byte @Nullable [] received, InetSocketAddress client) {
        byte[] answer = received == null ? failed(query) : received;
        try {
            datagrams.send(ByteBuffer.wrap(answer), client);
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
            } catch (IOException | OutOfMemoryError e) {
                if (!isClosed) {
                    LockSupport.parkNanos(ACCEPT_BACKOFF_NANOS); // UDP queries are still answered during the pause.
                }
            }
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
        int answer = responder.answerStream(memory, 0, query.length, memory.size(), zone.get());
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

package io.dunlin.lb.dns.upstream.internal;

import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A DNS transport that opens one kernel socket per query, so that each query has its own source port. The socket is
 * connected, so the kernel filters out other senders and reports ICMP port unreachable errors. While waiting for a UDP
 * response, each query holds a receive buffer. The buffer is sized to the query's EDNS payload size, at most 4 KiB.
 *
 * <p>The sockets belong to channels, so that an interrupt ends a query.
 */
public final class SocketExchange implements Exchange {
    private static final int NANOS_PER_MILLI = 1_000_000;
    private static final int FIRST_PORT = 1024;
    private static final int PORTS = 65_536 - FIRST_PORT;
    /**
     * The number of random source ports tried before falling back to a kernel-assigned ephemeral port, which is easier
     * to predict.
     */
    private static final int BIND_ATTEMPTS = 16;

    private final RandomGenerator random;
    private final LongSupplier nanoClock;

    /**
     * Creates a socket-based DNS transport.
     *
     * @param random a thread-safe, unpredictable source of port numbers
     * @param nanoClock a monotonic clock, in nanoseconds
     */
    public SocketExchange(RandomGenerator random, LongSupplier nanoClock) {
        this.random = Objects.requireNonNull(random, "random");
        this.nanoClock = Objects.requireNonNull(nanoClock, "nanoClock");
    }

    @Override
    public Conversation open(InetSocketAddress server, boolean isStream, long timeoutNanos) throws IOException {
        return isStream ? openStream(server, timeoutNanos) : openDatagrams(server);
    }

    private Conversation openDatagrams(InetSocketAddress server) throws IOException {
        DatagramSocket socket = DatagramChannel.open().socket();
        try {
            bind(socket);
            socket.connect(server);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
        return new Conversation() {
            private int size = Edns.MIN_UDP_SIZE;

            @Override
            public void send(byte[] message) throws IOException {
                size = Edns.udpSize(message);
                socket.send(new DatagramPacket(message, message.length));
            }

            @Override
            public byte @Nullable [] receive(long timeoutNanos) throws IOException {
                socket.setSoTimeout(millis(timeoutNanos));
                var packet = new DatagramPacket(new byte[size + 1], size + 1);
                try {
                    socket.receive(packet);
                } catch (SocketTimeoutException e) {
                    return null;
                }
                byte[] message = Arrays.copyOf(packet.getData(), packet.getLength());
                if (message.length > size) { // The response exceeded the advertised size and was truncated.
                    Memory memory = Memory.of(message);
                    DnsHeader.setFlags(memory, 0, DnsHeader.flags(memory, 0) | DnsHeader.TRUNCATED);
                }
                return message;
            }

            @Override
            public void close() {
                socket.close();
            }
        };
    }

    private void bind(DatagramSocket socket) throws IOException {
        for (int i = 0; i < BIND_ATTEMPTS; i++) {
            try {
                socket.bind(new InetSocketAddress(FIRST_PORT + random.nextInt(PORTS)));
                return;
            } catch (BindException e) {
                // The port is in use, so try another.
            }
        }
        socket.bind(new InetSocketAddress(0));
    }

    private Conversation openStream(InetSocketAddress server, long timeoutNanos) throws IOException {
        Socket socket = SocketChannel.open().socket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(server, millis(timeoutNanos));
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
        return new Conversation() {
            @Override
            public void send(byte[] message) throws IOException {
                socket.getOutputStream().write(StreamMessages.framed(message, message.length));
            }

            @Override
            public byte @Nullable [] receive(long timeoutNanos) throws IOException {
                return StreamMessages.read(socket, timeoutNanos, nanoClock);
            }

            @Override
            public void close() {
                try {
                    socket.close();
                } catch (IOException e) {
                    // Ignore the failure to close, because the socket is being discarded.
                }
            }
        };
    }

    private static int millis(long nanos) {
        return (int) Math.max(1, Math.min(nanos / NANOS_PER_MILLI, Integer.MAX_VALUE));
    }
}

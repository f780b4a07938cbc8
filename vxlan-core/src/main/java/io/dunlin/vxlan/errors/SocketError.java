package io.dunlin.vxlan.errors;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The values of {@code errno} that the JDK reveals only through the C library's message. On Linux, that message depends on
 * the library and on the locale, so it is learned by provoking the error once on loopback. Thread-safe.
 */
public enum SocketError {
    EADDRINUSE("in use"),
    EADDRNOTAVAIL("assign requested address"),
    ECONNREFUSED("Connection refused"),
    ECONNRESET("Connection reset"),
    EMSGSIZE("too long"),
    ENETUNREACH("unreachable"),
    EPIPE("Broken pipe");

    private static final boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));
    private static final int TIMEOUT_MILLIS = 200;
    private static final int OVERSIZED_DATAGRAM = 65_536;
    private static final Map<SocketError, String> LEARNED = new ConcurrentHashMap<>();

    /** A part of the untranslated message, which is also recognized where nothing can be learned. */
    private final String untranslated;

    private interface Call {
        void run() throws IOException;
    }

    SocketError(String untranslated) {
        this.untranslated = untranslated;
    }

    /** Returns whether a socket of the JDK has failed with this error. */
    public boolean isCauseOf(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        try {
            return message.contains(untranslated) || (IS_LINUX && message.contains(localMessage()));
        } catch (IOException e) {
            failure.addSuppressed(e);
            return false;
        }
    }

    private String localMessage() throws IOException {
        String known = LEARNED.get(this);
        if (known == null) {
            known = provoke();
            LEARNED.put(this, known);
        }
        return known;
    }

    @SuppressWarnings("AddressSelection") // The addresses are literals.
    private String provoke() throws IOException {
        var loopback = new InetSocketAddress("127.0.0.1", 0);
        try (var bound = SocketChannel.open(StandardProtocolFamily.INET);
                var stream = SocketChannel.open(StandardProtocolFamily.INET);
                var datagrams = DatagramChannel.open(StandardProtocolFamily.INET);
                var listener = ServerSocketChannel.open(StandardProtocolFamily.INET)) {
            // This connection also proves that loopback works, so that the calls below fail for the intended reason.
            bound.bind(loopback).socket().connect(listener.bind(loopback).getLocalAddress(), TIMEOUT_MILLIS);
            return switch (this) {
                case EADDRINUSE -> messageOf(() -> stream.bind(bound.getLocalAddress()));
                // No host has an address in "this network" (RFC 1122, 3.2.1.3).
                case EADDRNOTAVAIL -> messageOf(() -> stream.bind(new InetSocketAddress("0.0.0.1", 0)));
                case ECONNREFUSED -> messageOf(() -> stream.socket().connect(bound.getLocalAddress(), TIMEOUT_MILLIS));
                case EMSGSIZE ->
                    messageOf(() -> datagrams.send(
                            ByteBuffer.allocate(OVERSIZED_DATAGRAM),
                            datagrams.bind(loopback).getLocalAddress()));
                // Linux has no route for TCP to a broadcast address.
                case ENETUNREACH ->
                    messageOf(
                            () -> stream.socket().connect(new InetSocketAddress("127.255.255.255", 1), TIMEOUT_MILLIS));
                case ECONNRESET, EPIPE -> {
                    listener.accept()
                            .setOption(StandardSocketOptions.SO_LINGER, 0)
                            .close();
                    bound.configureBlocking(false);
                    String reset = messageOf(() -> fill(bound));
                    yield this == ECONNRESET ? reset : messageOf(() -> fill(bound));
                }
            };
        }
    }

    private static void fill(SocketChannel channel) throws IOException {
        ByteBuffer data = ByteBuffer.allocate(1);
        while (channel.write(data) > 0) {
            data.clear();
        }
    }

    private String messageOf(Call failing) throws IOException {
        try {
            failing.run();
        } catch (ClosedChannelException | SocketTimeoutException unrelated) {
            throw unrelated;
        } catch (IOException expected) {
            return String.valueOf(expected.getMessage()).split(": ", 2)[0]; // The JDK may append the address.
        }
        throw new IOException("cannot provoke " + this + " to learn its message");
    }
}

package io.dunlin.tcp.sockets.internal;

import static java.net.StandardSocketOptions.IP_TOS;
import static java.net.StandardSocketOptions.SO_KEEPALIVE;
import static java.net.StandardSocketOptions.SO_LINGER;
import static java.net.StandardSocketOptions.SO_RCVBUF;
import static java.net.StandardSocketOptions.SO_REUSEADDR;
import static java.net.StandardSocketOptions.SO_SNDBUF;
import static java.net.StandardSocketOptions.TCP_NODELAY;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPCOUNT;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPIDLE;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPINTERVAL;

import io.dunlin.tcp.TcpConnection;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.SocketOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The options of one socket, with the same default values and valid ranges as the JDK on Linux. Not thread-safe. */
final class SocketSettings {
    private static final int BUFFER = 1 << 17;
    private static final int MAX_LINGER = 65_535;
    private static final int MAX_TOS = 255;
    private static final int ECN_BITS = 0b11;
    private static final int MAX_KEEPALIVE_SECONDS = 32_767;
    private static final int MAX_KEEPALIVE_PROBES = 127;

    private static final Map<SocketOption<?>, Object> DEFAULTS = Map.ofEntries(
            Map.entry(TCP_NODELAY, false),
            Map.entry(SO_KEEPALIVE, false),
            Map.entry(SO_LINGER, -1),
            Map.entry(SO_REUSEADDR, false),
            Map.entry(SO_SNDBUF, BUFFER),
            Map.entry(SO_RCVBUF, BUFFER),
            Map.entry(IP_TOS, 0),
            Map.entry(TCP_KEEPIDLE, 7200),
            Map.entry(TCP_KEEPINTERVAL, 75),
            Map.entry(TCP_KEEPCOUNT, 9));

    private static final Set<SocketOption<?>> SERVER_OPTIONS =
            Set.of(SO_REUSEADDR, SO_RCVBUF, IP_TOS, TCP_KEEPIDLE, TCP_KEEPINTERVAL, TCP_KEEPCOUNT);

    private static final Map<Integer, SocketOption<?>> BY_NUMBER = Map.of(
            SocketOptions.TCP_NODELAY, TCP_NODELAY,
            SocketOptions.SO_KEEPALIVE, SO_KEEPALIVE,
            SocketOptions.SO_LINGER, SO_LINGER,
            SocketOptions.SO_REUSEADDR, SO_REUSEADDR,
            SocketOptions.SO_SNDBUF, SO_SNDBUF,
            SocketOptions.SO_RCVBUF, SO_RCVBUF,
            SocketOptions.IP_TOS, IP_TOS);

    private final boolean isServer;

    /** The values of the options that were set explicitly. All other options have their default values. */
    private final Map<SocketOption<?>, Object> values = new HashMap<>();

    private int timeoutMillis;
    private boolean isUrgentDataInline;

    SocketSettings(boolean isServer) {
        this.isServer = isServer;
        if (isServer) {
            values.put(SO_REUSEADDR, true);
        }
    }

    Set<SocketOption<?>> supported() {
        return isServer ? SERVER_OPTIONS : DEFAULTS.keySet();
    }

    /** Inherits the options of the listening socket, except for its timeout. */
    void inherit(SocketSettings listener) {
        values.putAll(listener.values);
    }

    /** Returns SO_TIMEOUT; 0 means no timeout. */
    int timeoutMillis() {
        return timeoutMillis;
    }

    <T> T get(SocketOption<T> option) {
        return option.type().cast(Objects.requireNonNull(values.getOrDefault(option, DEFAULTS.get(option))));
    }

    void set(SocketOption<?> option, @Nullable Object value) throws SocketException {
        requireSupported(option);
        if (value == null || !option.type().isInstance(value)) {
            throw new IllegalArgumentException("Invalid value '" + value + "' for " + option);
        }
        values.put(option, value instanceof Integer number ? (Object) checked(option, number) : value);
    }

    void requireSupported(SocketOption<?> option) {
        if (!supported().contains(option)) {
            throw new UnsupportedOperationException("'" + option + "' not supported");
        }
    }

    /**
     * Validates an option value. The exception type depends on the option, as in the JDK, which checks some ranges
     * itself and leaves others to the kernel.
     */
    private static int checked(SocketOption<?> option, int value) throws SocketException {
        if (option.equals(SO_LINGER)) {
            return Math.clamp(value, -1, MAX_LINGER);
        }
        if (option.equals(SO_SNDBUF) || option.equals(SO_RCVBUF) || option.equals(IP_TOS)) {
            int max = option.equals(IP_TOS) ? MAX_TOS : Integer.MAX_VALUE;
            if (value < 0 || value > max) {
                throw new IllegalArgumentException(
                        "Invalid value " + value + " for " + option + ": expected 0 to " + max);
            }
            return option.equals(IP_TOS) ? value & ~ECN_BITS : Math.max(1, value);
        }
        int max = option.equals(TCP_KEEPCOUNT) ? MAX_KEEPALIVE_PROBES : MAX_KEEPALIVE_SECONDS;
        if (value < 1 || value > max) {
            throw new SocketException("Invalid value " + value + " for " + option + ": expected 1 to " + max);
        }
        return value;
    }

    /** Sets the option identified by a {@link SocketOptions} constant. */
    void set(int option, Object value) throws SocketException {
        switch (option) {
            case SocketOptions.SO_TIMEOUT -> timeoutMillis = (int) value;
            case SocketOptions.SO_OOBINLINE -> isUrgentDataInline = (boolean) value;
            // Socket.setSoLinger(false, ...) passes a Boolean.
            case SocketOptions.SO_LINGER -> set(SO_LINGER, value instanceof Integer seconds ? seconds : -1);
            default -> set(byNumber(option), value);
        }
    }

    /** Returns the value of the option identified by a {@link SocketOptions} constant. */
    Object get(int option) throws SocketException {
        return switch (option) {
            case SocketOptions.SO_TIMEOUT -> timeoutMillis;
            case SocketOptions.SO_OOBINLINE -> isUrgentDataInline;
            default -> get(byNumber(option));
        };
    }

    private static SocketOption<?> byNumber(int number) throws SocketException {
        SocketOption<?> option = BY_NUMBER.get(number);
        if (option == null) {
            throw new SocketException("Unknown option " + number);
        }
        return option;
    }

    /** Applies TCP_NODELAY and the keep-alive options to a connection. */
    void applyTo(TcpConnection connection) {
        connection.immediate(get(TCP_NODELAY));
        connection.keepAliveTiming(
                Duration.ofSeconds(get(TCP_KEEPIDLE)), Duration.ofSeconds(get(TCP_KEEPINTERVAL)), get(TCP_KEEPCOUNT));
        connection.keepAlive(get(SO_KEEPALIVE));
        connection.transmit(); // If TCP_NODELAY was just enabled, send the data that Nagle's algorithm has delayed.
    }
}

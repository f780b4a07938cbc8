package io.dunlin.tcp.sockets.internal;

import io.dunlin.tcp.TcpListener;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.BindException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the TCP ports that are bound in one socket stack. As on Linux, two sockets can bind the same address and port
 * if both have SO_REUSEADDR set and neither is listening. Guarded by the socket stack's lock.
 */
final class PortBindings {
    /** The start of the ephemeral port range, as in Linux's default ip_local_port_range. */
    private static final int FIRST_EPHEMERAL = 32_768;

    private static final int EPHEMERAL_PORTS = 28_232;

    private final RandomGenerator random;
    private final Map<Integer, List<Binding>> byPort = new HashMap<>();

    /** The binding of one socket to a local address and port. */
    final class Binding {
        private @Nullable IpAddress address;
        private final int port;
        private final boolean isReusable;
        private @Nullable TcpListener listener;

        private Binding(@Nullable IpAddress address, int port, boolean isReusable) {
            this.address = address;
            this.port = port;
            this.isReusable = isReusable;
        }

        /** Returns the bound address, or null for the wildcard address. */
        @Nullable
        IpAddress address() {
            return address;
        }

        int port() {
            return port;
        }

        private boolean conflictsWith(@Nullable IpAddress other, boolean isOtherReusable) {
            boolean overlaps = address == null || other == null || address.equals(other);
            return overlaps && (listener != null || !isReusable || !isOtherReusable);
        }

        void listensWith(TcpListener started) {
            listener = started;
        }

        void releaseIfListenerIsClosed() {
            if (listener != null && listener.isClosed()) {
                release();
            }
        }

        /** Frees the port. Idempotent. */
        void release() {
            byPort.computeIfPresent(port, (_, bindings) -> {
                bindings.remove(this);
                return bindings.isEmpty() ? null : bindings;
            });
        }
    }

    PortBindings(RandomGenerator random) {
        this.random = random;
    }

    /**
     * Binds a specific, nonzero port.
     *
     * @param address the local address, or null for the wildcard address
     */
    Binding bind(@Nullable IpAddress address, int port, boolean isReusable) throws BindException {
        var binding = new Binding(address, port, isReusable);
        List<Binding> others = byPort.computeIfAbsent(binding.port, _ -> new ArrayList<>());
        if (others.stream().anyMatch(other -> other.conflictsWith(address, isReusable))) {
            throw inUse();
        }
        others.add(binding);
        return binding;
    }

    void renumber(IpAddress from, IpAddress to) {
        byPort.values().stream()
                .flatMap(List::stream)
                .filter(binding -> from.equals(binding.address))
                .forEach(binding -> binding.address = to);
    }

    boolean hasWildcardListener(int port) {
        return byPort.getOrDefault(port, List.of()).stream()
                .anyMatch(binding -> binding.address == null && binding.listener != null);
    }

    /**
     * Applies a function to each unbound ephemeral port, starting at a random port (RFC 6056). Returns the first
     * non-null result, or null if there is none.
     */
    <T> @Nullable T tryEphemeralPorts(IntFunction<@Nullable T> attempt) {
        int first = random.nextInt(EPHEMERAL_PORTS);
        for (int i = 0; i < EPHEMERAL_PORTS; i++) {
            int port = FIRST_EPHEMERAL + (first + i) % EPHEMERAL_PORTS;
            T result = byPort.containsKey(port) ? null : attempt.apply(port);
            if (result != null) {
                return result;
            }
        }
        return null;
    }

    static BindException inUse() {
        return new BindException("Address already in use");
    }
}

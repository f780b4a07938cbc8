package io.dunlin.gossip.transport.internal;

import static java.util.Objects.requireNonNull;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory network that connects members in one JVM without sockets, for tests that should not use the host's ports
 * or network. Thread-safe.
 */
public final class MemoryNetwork {
    private final BiPredicate<InetAddress, InetAddress> passes;
    private final Map<InetSocketAddress, MemoryTransport> members = new ConcurrentHashMap<>();

    /**
     * Creates an empty network.
     *
     * @param passes tests whether the second address is currently reachable from the first, for both packets and
     *     streams
     */
    public MemoryNetwork(BiPredicate<InetAddress, InetAddress> passes) {
        this.passes = requireNonNull(passes, "passes");
    }

    /**
     * Creates the transport for a member.
     *
     * @param clock the member's clock
     * @param listen the member's address, whose port must not be 0
     */
    public Transport transport(Clock clock, InetSocketAddress listen) {
        return new MemoryTransport(this, clock, listen);
    }

    /** Adds a member. Returns false if its address is in use. */
    boolean add(MemoryTransport member) {
        return members.putIfAbsent(member.address(), member) == null;
    }

    void remove(MemoryTransport member) {
        members.remove(member.address(), member);
    }

    /** Returns the member at {@code to}, or null if there is none or it is currently unreachable. */
    @Nullable
    MemoryTransport find(MemoryTransport from, InetSocketAddress to) {
        MemoryTransport found = members.get(to);
        return found != null && passes.test(from.address().getAddress(), to.getAddress()) ? found : null;
    }
}

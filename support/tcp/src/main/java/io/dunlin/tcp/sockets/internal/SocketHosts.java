package io.dunlin.tcp.sockets.internal;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpState;
import io.dunlin.tcp.fragments.Reassembly;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Creates a node's socket stacks ({@link SocketStack}) and shuts them down. All of the stacks share the node's memory
 * limits. Thread-safe.
 *
 * <p>After a {@link Drain}, and while the node's workers and routes still exist, {@link #shutDown} performs these steps:
 * <ol>
 *   <li>Mark all socket stacks as closed, so that socket operations fail.
 *   <li>Reset the remaining connections in batches, and wait until a worker has sent the RSTs.
 *   <li>Keep processing packets for a short time, because a peer that missed a segment accepts a RST only after a
 *       challenge ACK (RFC 5961 section 3.2).
 * </ol>
 */
public final class SocketHosts {
    /** The timeout for sending the RSTs during shutdown. It expires only if a data path worker is stuck. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    /**
     * How long the socket stacks keep responding to challenge ACKs after sending their RSTs. The delay also lets the
     * RSTs arrive before remote nodes learn that the endpoint was removed and start dropping its packets.
     */
    private static final Duration CHALLENGE_TIME = Duration.ofMillis(100);

    /**
     * The number of RSTs queued before waiting for them to be sent. The batch is small enough not to overflow the
     * device's transmit queue.
     */
    private static final int RESETS_PER_FLUSH = 128;

    private final LongSupplier nanoClock;
    private final RandomGenerator random;
    private final BufferBudget budget;
    private final Supervisor supervisor;
    private final Reassembly fragments;

    /**
     * Creates the state that is shared by all socket stacks of a node. The first of a series of failures of their
     * threads goes to the uncaught exception handler.
     *
     * @param nanoClock a monotonic clock
     * @param random a thread-safe source of unpredictable numbers
     * @param budget limits the memory of all connections and flows
     */
    public SocketHosts(LongSupplier nanoClock, RandomGenerator random, BufferBudget budget) {
        this.nanoClock = nanoClock;
        this.random = random;
        this.budget = budget;
        this.supervisor = new Supervisor(nanoClock, this::reportIfFirst);
        this.fragments = new Reassembly();
    }

    /**
     * Creates the state for stacks whose threads belong to a node's supervisor. Not API.
     *
     * @since 0.7.0
     */
    @SuppressWarnings("exports")
    public SocketHosts(LongSupplier nanoClock, RandomGenerator random, BufferBudget budget, Supervisor supervisor) {
        this(nanoClock, random, budget, supervisor, new Reassembly());
    }

    private SocketHosts(
            LongSupplier nanoClock,
            RandomGenerator random,
            BufferBudget budget,
            Supervisor supervisor,
            Reassembly fragments) {
        this.fragments = fragments;
        this.nanoClock = nanoClock;
        this.random = random;
        this.budget = budget;
        this.supervisor = supervisor;
    }

    /** Returns the state for the stacks of one network, which has the given part of the budget and a share of the fragments. */
    public SocketHosts forNetwork(BufferBudget part) {
        return new SocketHosts(nanoClock, random, part, supervisor, fragments.forNetwork());
    }

    private void reportIfFirst(String thread, Throwable failure) {
        if (supervisor.faults().stream().noneMatch(fault -> fault.thread().equals(thread))) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
        }
    }

    /**
     * Starts a socket stack that takes exclusive ownership of the device's packets. The stack is closed when the device
     * is closed.
     *
     * @param name the name for the stack's timer thread
     * @param addresses the stack's local addresses
     */
    public SocketStack open(String name, MemoryDevice device, List<IpAddress> addresses, Names names, Routes routes) {
        return new SocketStack(name, device, addresses, names, routes, null, this);
    }

    /** Starts a socket stack like the other method, on a network that carries multicast and broadcast. */
    public SocketStack open(
            String name,
            MemoryDevice device,
            List<IpAddress> addresses,
            Names names,
            Routes routes,
            MulticastLink multicast) {
        return new SocketStack(name, device, addresses, names, routes, multicast, this);
    }

    /** Replaces a local address of a running stack. Its listeners and UDP sockets follow, and its connections are reset. */
    public void renumber(SocketStack host, IpAddress from, IpAddress to) {
        host.renumber(from, to);
    }

    /**
     * Resets a stack's connections to remote addresses that have passed to another workload. An attempt to connect fails
     * only if it was made with a name that {@linkplain Routes#hasLost has lost} the address.
     */
    public void onReassigned(SocketStack host, Set<IpAddress> remotes) {
        host.tcpSockets().onReassigned(remotes);
    }

    public LongSupplier nanoClock() {
        return nanoClock;
    }

    RandomGenerator random() {
        return random;
    }

    BufferBudget budget() {
        return budget;
    }

    Supervisor supervisor() {
        return supervisor;
    }

    Reassembly fragments() {
        return fragments;
    }

    /**
     * Closes the sockets of the given stacks, and resets their remaining connections. When this method returns, the RSTs
     * have been sent and the packet devices can be closed.
     */
    public void shutDown(List<SocketStack> hosts) {
        hosts.forEach(SocketStack::markClosed);
        var flush = new Deadline(nanoClock, FLUSH_TIMEOUT);
        var resets = new Resets();
        hosts.forEach(host -> resets.send(host, flush));
        if (resets.sent > 0) {
            pause(hosts.getFirst(), CHALLENGE_TIME);
        }
    }

    private static void pause(SocketStack host, Duration time) {
        Deadline deadline = host.deadline(time);
        host.lock();
        try {
            while (!host.isDetached() && !deadline.isExpired()) {
                host.awaitActivity(deadline);
            }
        } finally {
            host.unlock();
        }
    }

    /** Resets the remaining connections during shutdown, and counts the RSTs sent. */
    private static final class Resets {
        private int sent;

        void send(SocketStack host, Deadline flush) {
            host.lock();
            try {
                for (TcpConnection connection : host.tcp().connections()) {
                    boolean hasPeer = connection.isConnected() && connection.state() != TcpState.TIME_WAIT;
                    connection.abort();
                    if (hasPeer && ++sent % RESETS_PER_FLUSH == 0) {
                        host.flush(flush);
                    }
                }
                host.closeAll();
                host.flush(flush);
            } finally {
                host.unlock();
            }
        }
    }
}

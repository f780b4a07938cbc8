package io.dunlin.tcp.sockets;

import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpState;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Opens the {@link SocketHost}s of one node, which share its memory limits, and shuts them down without losing data.
 * Thread-safe.
 *
 * <p>A kernel keeps sending after a program has exited. A TCP stack in user space cannot, so {@link #shutDown} does
 * that work first, while the node's workers and routes still exist:
 * <ol>
 *   <li>It waits until the peers have acknowledged the data of all connections whose output is closed. Sockets work as
 *       usual meanwhile.
 *   <li>It waits briefly for the acknowledgments of their FINs.
 *   <li>It marks all hosts as closed, so that their sockets fail.
 *   <li>It resets the remaining connections, a few at a time, and waits until a worker has sent the resets.
 *   <li>It lets the hosts respond a little longer, because a peer that missed a segment accepts a reset only after a
 *       challenge ACK (RFC 5961 section 3.2).
 * </ol>
 */
public final class SocketHosts {
    /**
     * The time to wait for FINs to be acknowledged, which allows two retransmissions. A peer that has acknowledged all
     * data and stays silent for longer does not justify the whole drain timeout.
     */
    private static final Duration FIN_TIMEOUT = Duration.ofSeconds(1);

    /** The time limit for sending the resets. Only a stuck worker takes this long. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    /**
     * How long the hosts keep responding to challenge ACKs. This also lets the resets arrive before the peers' nodes
     * learn that the endpoint is gone and drop its packets.
     */
    private static final Duration CHALLENGE_TIME = Duration.ofMillis(100);

    /**
     * The number of resets sent at a time. They fit easily into the device's queue, which drops packets when it is
     * full.
     */
    private static final int RESETS_PER_FLUSH = 128;

    private final LongSupplier nanoClock;
    private final RandomGenerator random;
    private final BufferBudget budget;
    private final Reassembly fragments = new Reassembly();

    /**
     * Creates the shared state of a node's socket hosts.
     *
     * @param nanoClock a monotonic clock
     * @param random a thread-safe source of unpredictable numbers
     * @param budget limits the memory of all connections and flows
     */
    public SocketHosts(LongSupplier nanoClock, RandomGenerator random, BufferBudget budget) {
        this.nanoClock = nanoClock;
        this.random = random;
        this.budget = budget;
    }

    /**
     * Starts a host that takes over the device's packets, and is closed with the device.
     *
     * @param name the name for its thread
     * @param addresses the host's own addresses
     */
    public SocketHost open(String name, MemoryDevice device, List<IpAddress> addresses, Names names, Routes routes) {
        return new SocketHost(name, device, addresses, names, routes, this);
    }

    LongSupplier nanoClock() {
        return nanoClock;
    }

    RandomGenerator random() {
        return random;
    }

    BufferBudget budget() {
        return budget;
    }

    Reassembly fragments() {
        return fragments;
    }

    /**
     * Waits until the peers have acknowledged all connections whose output is closed. Returns at once if there are none. An interrupt does not end the wait, and stays set.
     *
     * @param timeout the limit for all hosts together
     */
    public void drain(List<SocketHost> hosts, Duration timeout) {
        var data = new Deadline(nanoClock, timeout);
        hosts.forEach(host -> awaitNone(host, SocketHosts::hasUndeliveredData, data));
        var fins = new Deadline(nanoClock, Math.min(data.remaining(), FIN_TIMEOUT.toNanos()));
        hosts.forEach(host -> awaitNone(host, TcpSockets::isFinUnacknowledged, fins));
    }

    private static boolean hasUndeliveredData(TcpConnection connection) {
        return TcpSockets.isFinUnacknowledged(connection) && connection.unacknowledgedBytes() > 0;
    }

    private static void awaitNone(SocketHost host, Predicate<TcpConnection> isPending, Deadline deadline) {
        host.lock();
        try {
            for (TcpConnection connection : host.tcp().connections()) {
                while (isPending.test(connection) && !host.isDetached() && !deadline.isExpired()) {
                    host.awaitActivity(deadline);
                }
            }
        } finally {
            host.unlock();
        }
    }

    /**
     * {@linkplain #drain Drains} the hosts, closes their sockets and resets the remaining connections. When it returns, the resets have left the node, and the devices can be closed.
     *
     * @param drainTimeout the limit of the drain for all hosts together
     * @return the number of closed connections that were reset with unacknowledged data
     */
    public int shutDown(List<SocketHost> hosts, Duration drainTimeout) {
        drain(hosts, drainTimeout);
        hosts.forEach(SocketHost::refuseCalls);
        var flush = new Deadline(nanoClock, FLUSH_TIMEOUT);
        var resets = new Resets();
        hosts.forEach(host -> resets.send(host, flush));
        if (resets.sent > 0) {
            pause(hosts.getFirst(), CHALLENGE_TIME);
        }
        return resets.truncated;
    }

    private static void pause(SocketHost host, Duration time) {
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

    /** Resets connections and counts them. */
    private static final class Resets {
        private int sent;
        private int truncated;

        void send(SocketHost host, Deadline flush) {
            host.lock();
            try {
                for (TcpConnection connection : host.tcp().connections()) {
                    boolean hasPeer = connection.isConnected() && connection.state() != TcpState.TIME_WAIT;
                    truncated += hasUndeliveredData(connection) ? 1 : 0;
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

package io.dunlin.gossip;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * An in-memory network on virtual time. Its faults derive from a seed, so the same seed gives the same history, whose
 * hash is {@link #trace}.
 */
final class SimulatedNetwork {
    /** The size of the IPv4 and UDP headers. */
    private static final int PACKET_HEADERS = 28;
    /** The size of the IPv4 and TCP headers, with timestamps. */
    private static final int SEGMENT_HEADERS = 52;

    private static final int SEGMENT = 1448;
    /** The number of segments without data per connection: handshake, acknowledgments and close. */
    private static final int BARE_SEGMENTS = 7;

    private static final long RETRANSMIT_NANOS = 200_000_000;
    private static final int RETRANSMISSIONS = 6;

    private final VirtualTime time;
    private final SplittableRandom random;
    private final Map<InetSocketAddress, SimulatedHost> hosts = new HashMap<>();
    private Faults faults = Faults.NONE;
    private Loss loss = (from, to) -> 0;
    private Loss packetLoss = (from, to) -> 0;
    private Tap tap = (from, to, bytes) -> {};
    private long trace;

    private List<InetSocketAddress> published = List.of();

    SimulatedNetwork(VirtualTime time, long seed) {
        this.time = time;
        this.random = new SplittableRandom(seed);
    }

    /**
     * The latency and faults applied to packets.
     *
     * @param minLatencyNanos the minimum one-way latency
     * @param maxLatencyNanos the maximum one-way latency; the random variation reorders packets
     * @param duplication the probability that a packet is duplicated
     * @param delay the probability that a packet is delayed by up to {@code delayNanos} more
     */
    record Faults(long minLatencyNanos, long maxLatencyNanos, double duplication, double delay, long delayNanos) {
        /** A data center network with a latency of 100 to 500 µs. */
        static final Faults NONE = new Faults(100_000, 500_000, 0, 0, 0);
    }

    /** Observes all packets and stream data in both directions, including traffic that is then lost. */
    interface Tap {
        void saw(SimulatedHost from, SimulatedHost to, byte[] bytes);
    }

    /** Gives the probability that traffic from one host to another is lost. */
    interface Loss {
        double between(SimulatedHost from, SimulatedHost to);
    }

    VirtualTime time() {
        return time;
    }

    void setFaults(Faults faults) {
        this.faults = faults;
    }

    /** Sets the addresses that every host name resolves to. */
    void publish(List<InetSocketAddress> addresses) {
        published = addresses;
    }

    List<InetSocketAddress> published() {
        return published;
    }

    void setTap(Tap tap) {
        this.tap = tap;
    }

    void setLoss(Loss loss) {
        this.loss = loss;
    }

    /** Sets loss that affects only packets, as with a firewall that admits only TCP. */
    void setPacketLoss(Loss loss) {
        this.packetLoss = loss;
    }

    /** Returns a hash of all traffic so far and its arrival times. */
    long trace() {
        return trace;
    }

    /** Returns the address of the host with the given number. */
    static InetSocketAddress address(int number) {
        byte[] address = {10, (byte) (number >> 16), (byte) (number >> 8), (byte) number};
        try {
            return new InetSocketAddress(InetAddress.getByAddress(address), 7946);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    void attach(SimulatedHost host) {
        hosts.put(host.address(), host);
    }

    /** Makes a host answer at a further address, as behind NAT or a load balancer. */
    void forward(InetSocketAddress address, SimulatedHost host) {
        hosts.put(address, host);
    }

    void detach(SimulatedHost host) {
        hosts.remove(host.address(), host);
    }

    void send(SimulatedHost from, InetSocketAddress to, byte[] packet) {
        from.countSent(packet.length + PACKET_HEADERS);
        SimulatedHost receiver = hosts.get(to);
        if (receiver == null) {
            return;
        }
        tap.saw(from, receiver, packet);
        if (isLost(from, receiver) || packetLoss.between(from, receiver) == 1) {
            return;
        }
        deliver(from, receiver, packet);
        if (faults.duplication > 0 && random.nextDouble() < faults.duplication) {
            deliver(from, receiver, packet);
        }
    }

    private void deliver(SimulatedHost from, SimulatedHost to, byte[] packet) {
        long due = time.now() + latency();
        trace = (trace * 31 + due) * 31 + Arrays.hashCode(packet);
        time.at(due, () -> to.packet(from.address(), packet));
    }

    /**
     * Delivers all of {@code bytes} or nothing. Lost segments delay the delivery. The caller is responsible for
     * timeouts.
     */
    void stream(SimulatedHost from, InetSocketAddress to, byte[] bytes, boolean opens, Arrival arrival) {
        SimulatedHost receiver = hosts.get(to);
        if (receiver == null) {
            from.countSent(SEGMENT_HEADERS);
            return;
        }
        tap.saw(from, receiver, bytes);
        int segments = bytes.length / SEGMENT + 1 + (opens ? BARE_SEGMENTS : 0);
        from.countSent(bytes.length + segments * SEGMENT_HEADERS);
        long delay = latency() * (opens ? 3 : 1);
        // Every segment needs an acknowledgment. Each loss adds a retransmission delay, and too many break the
        // connection.
        int lost = 0;
        while (isLost(from, receiver) || isLost(receiver, from)) {
            if (++lost > RETRANSMISSIONS) {
                return;
            }
            delay += RETRANSMIT_NANOS << (lost - 1);
        }
        trace = (trace * 31 + time.now() + delay) * 31 + Arrays.hashCode(bytes);
        time.after(delay, () -> arrival.at(receiver));
    }

    /** The action to run when stream data reaches the receiver. */
    interface Arrival {
        void at(SimulatedHost receiver);
    }

    private boolean isLost(SimulatedHost from, SimulatedHost to) {
        double share = loss.between(from, to);
        return share > 0 && random.nextDouble() < share;
    }

    private long latency() {
        long latency = faults.minLatencyNanos + random.nextLong(faults.maxLatencyNanos - faults.minLatencyNanos + 1);
        return faults.delay > 0 && random.nextDouble() < faults.delay
                ? latency + random.nextLong(faults.delayNanos)
                : latency;
    }
}

package io.dunlin.tcp;

import io.dunlin.tcp.linux.Packets;
import io.dunlin.testkit.VirtualTime;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ecn;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Two hosts and the network path between them, on virtual time. */
final class SimulatedPath {
    static final IpAddress LEFT = IpAddress.parse("10.0.0.1");
    static final IpAddress RIGHT = IpAddress.parse("10.0.0.2");

    final VirtualTime time = new VirtualTime();
    final Host left;
    final Host right;
    private final Random random;
    private final Conditions conditions;
    int packets;
    int marks;
    int lost;

    /** Whether every packet is lost. */
    boolean isPartitioned;

    /** The probability that sending a packet throws an {@link OutOfMemoryError}, as any allocation in the stack may. */
    double errorRate;

    int errors;

    /** Whether sending the next packet throws such an error. */
    boolean failsNext;

    /** The kinds of TCP options that are removed from all packets, as if neither host knew them. */
    Set<Integer> removedOptions = Set.of();

    /**
     * The conditions of the path.
     *
     * @param delayNanos the one-way delay
     * @param bitsPerSecond the bandwidth, or 0 for unlimited
     * @param queueNanos the longest queuing delay before packets are dropped
     * @param loss the probability of loss, from 0 to 1; the remaining components are probabilities too
     */
    record Conditions(
            long delayNanos,
            long bitsPerSecond,
            long queueNanos,
            double loss,
            double reordering,
            double duplication,
            double corruption) {
        static Conditions ideal(long delayNanos) {
            return new Conditions(delayNanos, 0, 0, 0, 0, 0, 0);
        }
    }

    /** A host whose TCP timers are driven by the simulation. */
    final class Host {
        final TcpStack tcp;
        private long due = Long.MAX_VALUE;

        /** The time at which the host's outgoing link becomes idle. */
        private long free;

        Host(IpAddress address, long seed, BufferBudget budget) {
            var outlet = new SingleOutlet((packet, bytes) -> send(this, packet, bytes));
            tcp = new TcpStack(List.of(address), 1500, new Random(seed), outlet, budget);
        }

        void take(byte[] packet) {
            tcp.take(Memory.of(packet), packet.length, time.now());
            arm();
        }

        void arm() {
            long next = tcp.due();
            if (next < due) {
                due = next;
                time.at(next, () -> {
                    if (due == next) {
                        due = Long.MAX_VALUE;
                        tcp.tick(time.now());
                        arm();
                    }
                });
            }
        }
    }

    SimulatedPath(long seed, Conditions conditions) {
        this(seed, conditions, BufferBudget.ofHeap(), BufferBudget.ofHeap());
    }

    SimulatedPath(long seed, Conditions conditions, BufferBudget leftBudget, BufferBudget rightBudget) {
        this.random = new Random(seed);
        this.conditions = conditions;
        this.left = new Host(LEFT, seed + 1, leftBudget);
        this.right = new Host(RIGHT, seed + 2, rightBudget);
    }

    private void send(Host from, Memory packet, int bytes) {
        if (failsNext || (errorRate > 0 && random.nextDouble() < errorRate)) {
            failsNext = false;
            errors++;
            throw new OutOfMemoryError("simulated by the test");
        }
        packets++;
        if (isPartitioned || random.nextDouble() < conditions.loss()) {
            lost++;
            return;
        }
        byte[] copy = packet.toArray(0, bytes);
        if (!removedOptions.isEmpty()) {
            Packets.removeOptions(copy, removedOptions);
            Packets.setChecksum(copy);
        }
        if (random.nextDouble() < conditions.corruption()) {
            copy[random.nextInt(copy.length)] ^= (byte) (1 << random.nextInt(8));
        }
        long delay = conditions.delayNanos();
        if (conditions.bitsPerSecond() > 0) {
            long waits = Math.max(0, from.free - time.now());
            if (waits > conditions.queueNanos()) {
                lost++;
                return;
            }
            mark(Memory.of(copy), waits);
            from.free = time.now() + waits + 8_000_000_000L * bytes / conditions.bitsPerSecond();
            delay += from.free - time.now();
        }
        if (random.nextDouble() < conditions.reordering()) {
            delay += random.nextLong(1 + conditions.delayNanos());
        }
        Host to = from == left ? right : left;
        int copies = random.nextDouble() < conditions.duplication() ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            time.after(delay, () -> to.take(copy));
        }
    }

    /** Sets the ECN congestion mark when the queue is half full, as a router would (RFC 3168). */
    private void mark(Memory packet, long waits) {
        if (waits > conditions.queueNanos() / 2 && Ecn.of(packet, 0) != Ecn.NOT_ECT) {
            Ecn.set(packet, 0, Ecn.CE);
            marks++;
        }
    }
}

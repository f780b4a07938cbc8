package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.testkit.VirtualTime;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Measures the per-node cost of one key rotation in a large cluster, on virtual time and without message loss:
 * messages, bytes, peak queue length, CPU time, and the time until all nodes have switched. Each node processes its
 * messages sequentially and is charged their real CPU time, so queueing delays are realistic.
 */
final class RotationCost {
    private static final long MILLIS = 1_000_000;
    private static final long TICK = 250 * MILLIS;
    private static final long MIN_LATENCY = 100_000;
    private static final long MAX_LATENCY = 2 * MILLIS;

    /** Provides thread CPU time, which excludes other load on the machine. */
    private static final ThreadMXBean THREAD = ManagementFactory.getThreadMXBean();

    private final SplittableRandom random;
    private final VirtualTime time = new VirtualTime();
    private final List<Node> nodes = new ArrayList<>();

    /** The cost for one node. */
    record NodeCost(long sent, long bytes, int maxQueued, long workNanos, long switchedNanos, int published) {}

    /**
     * Creates a cluster.
     *
     * @param authenticators returns a node's authenticator
     * @param hub if present, the only node that the others know. It has the cost of any node in a full cluster, but the
     *     simulation runs n key exchanges instead of n²/2. Its peers answer sooner, which makes its queue longer
     */
    RotationCost(long seed, int size, Function<String, PeerAuthenticator> authenticators, OptionalInt hub) {
        random = new SplittableRandom(seed);
        var members = new ArrayList<Member>();
        for (int i = 0; i < size; i++) {
            nodes.add(new Node(i, authenticators));
            members.add(new Member(nodes.get(i).name, hub.equals(OptionalInt.of(i)) ? -1 : i));
        }
        for (int i = 0; i < size; i++) {
            Node node = nodes.get(i);
            time.at(random.nextLong(TICK), node::tick);
            node.rotation.members(hub.orElse(i) == i ? members : List.of(members.get(i), members.get(hub.getAsInt())));
        }
    }

    /** Runs until all nodes have the first key. */
    void begin() {
        time.pass(RotationConfig.DEFAULT.grace().plusSeconds(30).toNanos());
        for (Node node : nodes) {
            if (!node.isSettledAt(1)) {
                throw new AssertionError(node.rotation.ring() + " waits for " + node.rotation.waitingFor());
            }
        }
    }

    /** Runs one rotation until the old key is retired everywhere, and returns the cost per node, in order. */
    List<NodeCost> rotate() {
        nodes.forEach(Node::beginCount);
        long start = time.now();
        nodes.getLast().rotation.rotate();
        time.pass(RotationConfig.DEFAULT.grace().plusSeconds(30).toNanos());
        var shares = new ArrayList<NodeCost>();
        for (Node node : nodes) {
            if (!node.isSettledAt(2)) {
                throw new AssertionError(node.rotation.ring() + " waits for " + node.rotation.waitingFor());
            }
            shares.add(node.share(start));
        }
        return shares;
    }

    void close() {
        nodes.forEach(node -> node.rotation.close());
    }

    private final class Node implements Outlet {
        final String name;
        final Rotation rotation;
        private long freeAt;
        private boolean isAwaited;
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private final Queue<Runnable> inbox = new ArrayDeque<>();
        private long sent;
        private long bytes;
        private int maxQueued;
        private long workNanos;
        private long switchedAt;
        private int published;
        private @Nullable KeyId before;

        Node(int index, Function<String, PeerAuthenticator> authenticators) {
            name = "node-" + index;
            rotation = TestRotations.create(
                    name,
                    BootId.random(random),
                    KeyRing.EMPTY,
                    RotationConfig.DEFAULT,
                    random.split(),
                    this,
                    authenticators.apply(name));
        }

        boolean isSettledAt(long epoch) {
            KeyId current = rotation.ring().current();
            return rotation.ring().hasSingleKey() && current != null && current.epoch() == epoch;
        }

        void beginCount() {
            sent = 0;
            bytes = 0;
            maxQueued = 0;
            workNanos = 0;
            published = 0;
            before = rotation.ring().current();
        }

        NodeCost share(long start) {
            return new NodeCost(sent, bytes, maxQueued, workNanos, switchedAt - start, published);
        }

        void tick() {
            handle(() -> rotation.tick(time.now(), 1_700_000_000_000L + time.now() / MILLIS));
            time.after(TICK, this::tick);
        }

        private void arrived(String from, byte[] message) {
            inbox.add(() -> rotation.receive(from, message, time.now()));
            maxQueued = Math.max(maxQueued, inbox.size());
            if (inbox.size() == 1) {
                handle(this::takeAll);
            }
        }

        private void takeAll() {
            while (!inbox.isEmpty()) {
                inbox.remove().run();
            }
            rotation.settle(time.now());
        }

        /** Queues a task to run after the node's earlier tasks. */
        private void handle(Runnable task) {
            tasks.add(task);
            if (!isAwaited) {
                isAwaited = true;
                time.at(freeAt, this::work);
            }
        }

        private void work() {
            long start = THREAD.getCurrentThreadCpuTime();
            tasks.remove().run();
            long took = THREAD.getCurrentThreadCpuTime() - start;
            workNanos += took;
            freeAt = time.now() + took;
            isAwaited = !tasks.isEmpty();
            if (isAwaited) {
                time.at(freeAt, this::work);
            }
        }

        @Override
        public void send(String to, byte[] message) {
            sent++;
            bytes += message.length;
            Node receiver = nodes.get(Integer.parseInt(to.substring("node-".length())));
            time.after(random.nextLong(MIN_LATENCY, MAX_LATENCY), () -> receiver.arrived(name, message));
        }

        @Override
        public void store(KeyRing ring) {
            if (before != null && !before.equals(ring.current())) {
                switchedAt = time.now();
                before = ring.current();
            }
        }

        @Override
        public void publish(AssociationTable table) {
            published++;
        }
    }
}

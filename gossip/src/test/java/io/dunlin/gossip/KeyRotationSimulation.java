package io.dunlin.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.SimulatedCluster.Event;
import io.dunlin.gossip.SimulatedCluster.Node;
import io.dunlin.gossip.SimulatedCluster.Options;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.PacketCodec;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.gossip.wire.internal.Refused;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import io.dunlin.gossip.wire.internal.StreamCodec;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Simulates key rotation in a cluster. Some members receive each new key at a random time, and their old keys are
 * removed a while after all have it. The other members behave like plain memberlist and know only the key ring. All
 * randomness derives from a seed.
 */
final class KeyRotationSimulation {
    /** The period within which all members receive a new key. */
    static final Duration SPREAD = Duration.ofSeconds(5);
    /**
     * The delay before old keys are removed. It is long enough for key announcements to reach every member despite
     * packet loss.
     */
    static final Duration GRACE = Duration.ofSeconds(30);

    private static final byte[] JOIN_KEY = "k".repeat(16).getBytes(UTF_8);

    final SimulatedCluster cluster;
    private final long seed;
    private final int turning;
    private final SplittableRandom random;
    private final Map<Integer, Deque<byte[]>> keys = new HashMap<>();
    private final Set<String> falsePositives = new HashSet<>();
    private boolean isPartitioned;

    /**
     * Creates a cluster.
     *
     * @param turning the number of members with rotating keys
     * @param plain the number of members without them, which are numbered last
     */
    KeyRotationSimulation(long seed, int turning, int plain) {
        this.seed = seed;
        this.turning = turning;
        this.random = new SplittableRandom(seed);
        this.cluster = new SimulatedCluster(
                seed,
                Options.of(Profile.lan()).compressed().withKeys(number -> new RotatingKeys(KeyRing.of(JOIN_KEY))));
        cluster.startFormed(turning + plain);
        cluster.nodes().forEach(node -> node.protocol.join(seeds(), result -> {}));
        cluster.watch((by, what, member) -> {
            boolean isUp = cluster.node(SimulatedCluster.number(member.name())).isUp();
            if (what == Event.GONE && member.state() == Member.State.DEAD && isUp && !isPartitioned) {
                falsePositives.add(member.name() + " by " + by.name);
            }
        });
    }

    private static List<InetSocketAddress> seeds() {
        return List.of(SimulatedNetwork.address(0), SimulatedNetwork.address(1), SimulatedNetwork.address(2));
    }

    /** Rotates the keys of the members in the given range that have rotating keys. */
    void rotate(int from, int to) {
        var key = new byte[16];
        random.nextBytes(key);
        for (int number = from; number < Math.min(to, turning); number++) {
            int each = number;
            cluster.at(random(SPREAD), () -> {
                ringOf(each).addFirst(key);
                give(each);
            });
            cluster.at(SPREAD.plus(GRACE).plus(random(SPREAD)), () -> {
                while (ringOf(each).size() > 1) {
                    ringOf(each).removeLast();
                }
                give(each);
            });
        }
    }

    void rotateAll() {
        rotate(0, turning);
    }

    private Deque<byte[]> ringOf(int number) {
        return keys.computeIfAbsent(number, _ -> new ArrayDeque<>());
    }

    private void give(int number) {
        Node node = cluster.node(number);
        if (node.keys != null && node.isUp()) {
            node.keys.rotate(List.copyOf(ringOf(number)));
            node.protocol.announceKeys();
        }
    }

    /** Restarts a member with only the key ring. Its rotating key is supplied again after a delay. */
    void wipe(int number) {
        Deque<byte[]> had = new ArrayDeque<>(ringOf(number));
        ringOf(number).clear();
        cluster.node(number).host.crash();
        cluster.start(number).protocol.join(seeds(), result -> {});
        cluster.at(random(SPREAD), () -> {
            if (!had.isEmpty() && ringOf(number).isEmpty()) {
                ringOf(number).add(had.getFirst());
                give(number);
            }
        });
    }

    /** Partitions the members below {@code border} from the others until {@link #heal} is called. */
    void partition(int border, double loss) {
        isPartitioned = true;
        cluster.network().setLoss((from, to) -> from.number() < border == to.number() < border ? loss : 1);
    }

    void heal(double loss) {
        cluster.network().setLoss((from, to) -> loss);
    }

    Duration random(Duration most) {
        return Duration.ofNanos(random.nextLong(most.toNanos()));
    }

    int random(int bound) {
        return random.nextInt(bound);
    }

    /** Returns the false positives: live members that were declared dead outside a partition, and by whom. */
    Set<String> falsePositives() {
        return falsePositives;
    }

    /**
     * An eavesdropper that has only the key ring. It counts how much traffic it can decrypt, separately for traffic
     * between members with rotating keys and all other traffic.
     */
    final class Listener implements SimulatedNetwork.Tap {
        private final PacketCodec packets = new PacketCodec("", KeyRing.of(JOIN_KEY), false, random);
        private final StreamCodec streams = new StreamCodec("", KeyRing.of(JOIN_KEY), false, random);
        int between;
        int betweenOpened;
        int others;
        int othersOpened;

        @Override
        public void saw(SimulatedHost from, SimulatedHost to, byte[] bytes) {
            boolean isOpened = opens(bytes);
            if (from.number() < turning && to.number() < turning) {
                between++;
                betweenOpened += isOpened ? 1 : 0;
            } else {
                others++;
                othersOpened += isOpened ? 1 : 0;
            }
        }

        private boolean opens(byte[] bytes) {
            var messages = new ArrayList<Object>();
            if (packets.decode(bytes, (message, key) -> messages.add(message)) == null) {
                return true;
            }
            try {
                streams.decodeReply(bytes);
                return true;
            } catch (ProtocolException e) {
                return e.reason() != Refused.NO_KEY_FITS && e.reason() != Refused.NOT_ENCRYPTED;
            }
        }
    }

    Listener listen(Duration duration) {
        var listener = new Listener();
        cluster.network().setTap(listener);
        cluster.pass(duration);
        cluster.network().setTap((from, to, bytes) -> {});
        return listener;
    }

    @Override
    public String toString() {
        return "seed " + seed;
    }
}

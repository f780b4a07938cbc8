package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.ipsec.rotation.RotationConfig;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** An in-memory cluster for tests. Messages arrive immediately, and time advances in steps of one second. */
final class TestCluster {
    static final RotationConfig CONFIG = RotationConfig.DEFAULT;
    static final long HOUR = 3_600_000;
    static final long START = 1_700_000_000_000L;

    final NonceOracle oracle = new NonceOracle(AeadEngines.find(() -> 0).named("jdk"));
    final Map<String, TestNode> nodes = new TreeMap<>();
    private final Deque<Runnable> messages = new ArrayDeque<>();
    private final SplittableRandom random = new SplittableRandom(11);
    private final Set<String> cutOff = new HashSet<>();
    private RotationConfig config = CONFIG;
    long wallMillis = START;
    private long nowNanos;
    private long packets;

    /** Returns the authenticator of a node that starts. */
    Function<String, PeerAuthenticator> authenticators = _ -> PeerAuthenticator.NONE;

    /** Sees every message, and decides whether it is delivered. */
    Predicate<Message> tap = _ -> true;

    @SuppressWarnings("ArrayRecordComponent")
    record Message(String from, String to, byte[] bytes) {}

    TestCluster with(RotationConfig other) {
        config = other;
        return this;
    }

    final class TestNode implements Outlet {
        final String name;
        final long since;
        private final byte[] firstDisk;
        private final BootId boot;
        private final long seed;
        private final List<Consumer<Rotation>> history = new ArrayList<>();
        private boolean isMute;
        final Traffic traffic = new Traffic(oracle);
        final Rotation rotation;
        byte[] disk;
        boolean isPaused;

        TestNode(String name, byte[] disk, BootId boot, long seed, long since) {
            this.name = name;
            this.disk = disk;
            this.firstDisk = disk;
            this.boot = boot;
            this.seed = seed;
            this.since = since;
            this.rotation = TestRotations.create(
                    name, boot, read(disk), config, new SplittableRandom(seed), this, authenticators.apply(name));
        }

        /** Applies an event and records it, so that the node's history can be replayed. */
        private void applyEvent(Consumer<Rotation> event) {
            history.add(event);
            event.accept(rotation);
        }

        Incarnation incarnation() {
            return new Incarnation(name, boot.withKeyExchange());
        }

        /** Returns the number of events so far, which identifies a snapshot of the node. */
        int moment() {
            return history.size();
        }

        @Override
        public void send(String to, byte[] message) {
            if (!isMute && tap.test(new Message(name, to, message))) {
                inject(name, to, message);
            }
        }

        @Override
        public void store(KeyRing ring) {
            disk = KeyRingFormat.encode(ring);
        }

        @Override
        public void publish(AssociationTable table) {
            traffic.take(table);
        }

        KeyRing ring() {
            return rotation.ring();
        }

        long epoch() {
            KeyId current = ring().current();
            return current == null ? 0 : current.epoch();
        }
    }

    /** Queues a message, whoever has sent it. */
    void inject(String from, String to, byte[] message) {
        messages.add(() -> {
            TestNode receiver = nodes.get(to);
            if (receiver != null && !receiver.isPaused && reach(from, to)) {
                long at = nowNanos;
                receiver.applyEvent(rotation -> {
                    rotation.receive(from, message, at);
                    rotation.settle(at);
                });
            }
        });
    }

    private static KeyRing read(byte[] disk) {
        try {
            return KeyRingFormat.decode(disk);
        } catch (KeyRingException e) {
            throw new AssertionError(e);
        }
    }

    TestNode node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    TestNode start(String name, KeyRing ring) {
        return start(
                new TestNode(name, KeyRingFormat.encode(ring), BootId.random(random), random.nextLong(), wallMillis));
    }

    TestNode start(String name) {
        return start(name, KeyRing.EMPTY);
    }

    private TestNode start(TestNode node) {
        nodes.put(node.name, node);
        publishMembers();
        return node;
    }

    /** Restarts a node from its stored key ring. */
    TestNode restart(String name) {
        TestNode old = node(name);
        stop(name);
        return start(name, read(old.disk));
    }

    /** Restores a node to the snapshot at the given moment, without the other nodes noticing. */
    TestNode restoreSnapshot(String name, int moment) {
        TestNode old = node(name);
        var back = new TestNode(name, old.firstDisk, old.boot, old.seed, old.since);
        back.isMute = true;
        old.history.subList(0, moment).forEach(back::applyEvent);
        back.isMute = false;
        nodes.put(name, back);
        return back;
    }

    void stop(String name) {
        TestNode old = node(name);
        nodes.remove(name);
        old.rotation.close();
        old.traffic.close();
        publishMembers();
    }

    /** Partitions the named nodes from the rest. Each side considers the other failed. */
    void cutOff(String... names) {
        cutOff.clear();
        cutOff.addAll(List.of(names));
        publishMembers();
    }

    void pause(String name, boolean paused) {
        node(name).isPaused = paused;
        publishMembers();
    }

    private boolean reach(String one, String other) {
        return cutOff.contains(one) == cutOff.contains(other);
    }

    private void publishMembers() {
        for (TestNode node : nodes.values()) {
            if (!node.isPaused) {
                List<Member> living = nodes.values().stream()
                        .filter(each -> !each.isPaused && reach(node.name, each.name))
                        .map(each -> new Member(each.name, each.since))
                        .toList();
                node.applyEvent(rotation -> rotation.members(living));
            }
        }
    }

    /** Tells every node that its member list is complete. */
    void markMembersComplete() {
        nodes.values().forEach(node -> node.applyEvent(Rotation::knowsAllMembers));
    }

    void advance(Duration duration) {
        for (long second = 0; second < duration.toSeconds(); second++) {
            second();
        }
    }

    /** Advances the clocks without running any node. */
    void skip(Duration duration) {
        wallMillis += duration.toMillis();
        nowNanos += duration.toNanos();
    }

    private void second() {
        skip(Duration.ofSeconds(1));
        for (TestNode node : List.copyOf(nodes.values())) {
            if (!node.isPaused) {
                long nanos = nowNanos;
                long wall = wallMillis;
                node.applyEvent(rotation -> rotation.tick(nanos, wall));
                deliver();
            }
        }
    }

    void deliver() {
        while (!messages.isEmpty()) {
            messages.remove().run();
        }
    }

    long nowNanos() {
        return nowNanos;
    }

    /** Sends a packet between two nodes and returns its number, or empty if it could not be sent or was rejected. */
    Optional<Long> packet(String from, String to) {
        return node(from).traffic.seal(to, ++packets).flatMap(node(to).traffic::open);
    }
}

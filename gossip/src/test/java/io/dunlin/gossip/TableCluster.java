package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Members with tables on a simulated network and virtual time. An oracle replaces the membership protocol, and reports
 * changes to each member after a random delay. Gossip and push/pull follow memberlist's schedule.
 */
final class TableCluster {
    static final int PACKET = 1400;

    private static final int MESSAGE_OVERHEAD = 3;
    private static final int GOSSIP_NODES = 3;
    /** The versions of an application without its own delegate version. */
    private static final Versions FOREIGN = new Versions(1, 5, 2, 0, 0, 0);

    private static final long START_MILLIS = 1_700_000_000_000L;

    final SplittableRandom random;
    final Map<String, Node> nodes = new LinkedHashMap<>();
    private final VirtualTime time = new VirtualTime();
    private final List<Node> byPort = new ArrayList<>();

    /** The probability that a packet is lost. {@link #duplicates} is the probability that it is duplicated. */
    double loss;

    double duplicates;
    /** Whether sending a packet succeeds; if false, it runs out of memory. */
    boolean hasMemory = true;
    /** The maximum latency of a packet. */
    Duration delay = Duration.ofMillis(2);

    Duration gossipInterval = Duration.ofMillis(200);
    Duration pushPullInterval = Duration.ofSeconds(30);
    /** The maximum delay before the oracle reports a membership change. */
    Duration detection = Duration.ofMillis(500);
    /** The bandwidth of streams, in bytes per second. */
    double bandwidth = 100e6;

    /** The time between a starting member's first generation and its run ID. */
    Duration startUp = Duration.ZERO;

    TableLimits limits = TableLimits.DEFAULT;

    long packets;
    long packetBytes;
    long streams;
    long streamBytes;

    TableCluster(long seed) {
        random = new SplittableRandom(seed);
        time.pass(1); // the recorded seeds assume that time starts at 1, not 0
    }

    long now() {
        return time.now();
    }

    private long wallMillis() {
        return START_MILLIS + now() / 1_000_000;
    }

    /** Starts a member and introduces it to the others. */
    Node start(String name) {
        Node node = startUnseen(name);
        presenceChanged();
        return node;
    }

    /** Starts several members and introduces them to each other. */
    void startAll(List<String> names) {
        names.forEach(this::startUnseen);
        presenceChanged();
    }

    private Node startUnseen(String name) {
        return start(new Node(name, byPort.size() + 1, wallMillis(), false));
    }

    /** Starts a member whose wall clock is offset. */
    Node start(String name, Duration clockAhead) {
        Node node = start(new Node(name, byPort.size() + 1, wallMillis() + clockAhead.toMillis(), false));
        presenceChanged();
        return node;
    }

    /** Starts a member that has no tables, relays nothing, and sends unrelated push/pull state. */
    Node startForeign(String name) {
        Node node = start(new Node(name, byPort.size() + 1, wallMillis(), true));
        presenceChanged();
        return node;
    }

    /** Replaces a member at its address. Its run ID rises even if its clock does not, as {@link Runs} ensures. */
    Node restart(String name, Duration clockAhead) {
        Node old = node(name);
        old.up = false;
        var node = new Node(name, old.address.getPort(), wallMillis() + clockAhead.toMillis(), false);
        node.run = Math.max(node.run, old.run + 1);
        start(node);
        presenceChanged();
        return node;
    }

    private Node start(Node node) {
        if (node.address.getPort() > byPort.size()) {
            byPort.add(node);
        } else {
            byPort.set(node.address.getPort() - 1, node);
        }
        nodes.put(node.name, node);
        node.layer.start(node);
        node.ticks();
        return node;
    }

    /** Stops a member without notifying the others. */
    void crash(String name) {
        node(name).up = false;
        presenceChanged();
    }

    void leave(String name) {
        Node leaver = node(name);
        leaver.left = true;
        leaver.up = false;
        presenceChanged();
    }

    Node node(String name) {
        Node node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("no node " + name);
        }
        return node;
    }

    /** Partitions the network. {@code parts} maps each member to its partition. */
    void partition(Map<String, Integer> parts) {
        nodes.values().forEach(node -> node.part = parts.getOrDefault(node.name, 0));
        presenceChanged();
    }

    void heal() {
        partition(Map.of());
    }

    Collection<Node> up() {
        return nodes.values().stream().filter(node -> node.up).toList();
    }

    void run(Duration duration) {
        time.pass(duration.toNanos());
    }

    private void presenceChanged() {
        for (Node seer : up()) {
            for (Node seen : nodes.values()) {
                if (seer != seen) {
                    time.after(1 + random.nextLong(detection.toNanos() + 1), () -> seer.observe(seen));
                }
            }
        }
    }

    private static boolean reaches(Node from, Node to) {
        return from.up && to.up && from.part == to.part;
    }

    private void packet(Node from, InetSocketAddress to, List<byte[]> messages) {
        Node receiver = byPort.get(to.getPort() - 1);
        int copies = random.nextDouble() < duplicates ? 2 : 1;
        packets++;
        messages.forEach(message -> packetBytes += message.length + MESSAGE_OVERHEAD);
        for (int i = 0; i < copies; i++) {
            if (random.nextDouble() >= loss && reaches(from, receiver)) {
                time.after(1 + random.nextLong(delay.toNanos()), () -> messages.forEach(receiver::receive));
            }
        }
    }

    private void stream(Node from, InetSocketAddress to, int bytes, Consumer<Node> arrives, Consumer<Boolean> done) {
        Node receiver = byPort.get(to.getPort() - 1);
        streams++;
        streamBytes += bytes;
        long nanos = 3 * (1 + random.nextLong(delay.toNanos())) + (long) (bytes / bandwidth * 1e9);
        time.after(nanos, () -> {
            boolean reached = reaches(from, receiver);
            if (reached) {
                arrives.accept(receiver);
            }
            if (from.up) {
                done.accept(reached);
            }
        });
    }

    /** A simulated member. A restart creates a new node with the same name. */
    final class Node implements Layer.Membership, Clock {
        final String name;
        final Tables tables;
        final Layer layer;
        private final InetSocketAddress address;
        private final Versions versions;
        private final long started = now();
        private final long startedMillis;
        private final Map<String, Member> view = new HashMap<>();
        private final List<Member> others = new ArrayList<>();
        private final Map<String, Long> runs = new HashMap<>();
        private final Member self;
        long run;
        boolean up = true;
        private boolean left;
        private int part;
        private boolean hasScheduled;

        Node(String name, int port, long startedMillis, boolean isForeign) {
            this.name = name;
            this.startedMillis = startedMillis;
            this.run = isForeign ? 0 : startedMillis + startUp.toMillis();
            this.address = address(port);
            this.versions = isForeign ? FOREIGN : ProtocolConfig.DEFAULT_VERSIONS;
            this.self = member(Member.State.ALIVE);
            this.tables = new Tables(name, this, random.split(), limits);
            this.layer = isForeign ? new Foreign() : tables.layer();
            view.put(name, self);
        }

        private Member member(Member.State state) {
            return new Member(name, address, Bytes.EMPTY, versions, state);
        }

        private void ticks() {
            time.after(random.nextLong(gossipInterval.toNanos()), this::gossip);
            time.after(random.nextLong(pushPullInterval.toNanos()), this::pushPullRegularly);
        }

        private void gossip() {
            if (!up) {
                return;
            }
            try {
                sendGossip();
            } finally {
                time.after(gossipInterval.toNanos(), this::gossip);
            }
        }

        private void sendGossip() {
            for (int i = 0; i < GOSSIP_NODES && !others.isEmpty(); i++) {
                var messages = new ArrayList<byte[]>();
                Member to = others.get(random.nextInt(others.size()));
                layer.gossip(to.name(), MESSAGE_OVERHEAD, PACKET, messages::add);
                int size = messages.stream()
                        .mapToInt(message -> message.length + MESSAGE_OVERHEAD)
                        .sum();
                if (size > PACKET) {
                    throw new IllegalStateException("packet of " + size + " bytes");
                }
                if (!messages.isEmpty()) {
                    packet(this, to.address(), messages);
                }
            }
        }

        private void pushPullRegularly() {
            if (!up) {
                return;
            }
            Member peer = random();
            if (peer != null) {
                pushPull(peer.address(), _ -> {});
            }
            time.after(pushPullInterval.toNanos(), this::pushPullRegularly);
        }

        private void receive(byte[] message) {
            if (up) {
                layer.message(message);
            }
        }

        /** Reports the oracle's view of another member to this one. */
        private void observe(Node seen) {
            if (!up || nodes.get(seen.name) != seen) {
                return;
            }
            Member known = view.get(seen.name);
            boolean there = reaches(this, seen);
            if (known != null && (!there || !known.address().equals(seen.address))) {
                view.remove(seen.name);
                others.removeIf(member -> member.name().equals(seen.name));
                layer.departed(seen.member(seen.left ? Member.State.LEFT : Member.State.DEAD));
                known = null;
            }
            if (known == null && there) {
                boolean first = others.isEmpty();
                Member member = seen.member(Member.State.ALIVE);
                view.put(seen.name, member);
                others.add(member);
                runs.put(seen.name, seen.run);
                layer.joined(member);
                if (first) {
                    pushPull(seen.address, _ -> {});
                }
            } else if (known != null && runOf(seen.name) != seen.run) {
                runs.put(seen.name, seen.run);
                layer.updated(known);
            }
        }

        @Override
        public long runOf(String wanted) {
            return runs.getOrDefault(wanted, 0L);
        }

        @Override
        public Clock clock() {
            return this;
        }

        @Override
        public String localName() {
            return name;
        }

        @Override
        public List<Member> members() {
            return List.copyOf(view.values());
        }

        @Override
        public int size() {
            return view.size();
        }

        @Override
        public @Nullable Member member(String wanted) {
            return view.get(wanted);
        }

        @Override
        public @Nullable Member random() {
            return others.isEmpty() ? null : others.get(random.nextInt(others.size()));
        }

        @Override
        public void send(Member to, byte[] data) {
            if (!hasMemory) {
                throw new OutOfMemoryError("as asked for by a test");
            }
            if (data.length > PACKET) {
                throw new IllegalArgumentException("packet of " + data.length + " bytes");
            }
            packet(this, to.address(), List.of(data));
        }

        @Override
        public void sendReliably(Member to, byte[] data, Consumer<Boolean> done) {
            stream(this, to.address(), data.length, receiver -> receiver.layer.message(data), done);
        }

        void pushPull(InetSocketAddress with, Consumer<Boolean> done) {
            Node peer = nodes.values().stream()
                    .filter(node -> node.address.equals(with))
                    .findAny()
                    .orElse(this);
            byte[] mine = layer.localState(false, List.of(peer.self));
            stream(
                    this,
                    with,
                    mine.length,
                    receiver -> {
                        byte[] theirs = receiver.layer.localState(false, List.of(self));
                        streamBytes += theirs.length;
                        receiver.layer.remoteState(mine, false, address);
                        layer.remoteState(theirs, false, with);
                    },
                    done);
        }

        @Override
        public int retransmitLimit() {
            return 4 * (int) Math.ceil(Math.log10(view.size() + 1));
        }

        @Override
        public int maxPacketMessage() {
            return PACKET;
        }

        @Override
        public long nanoTime() {
            return now();
        }

        @Override
        public long currentTimeMillis() {
            return startedMillis + (now() - started) / 1_000_000;
        }

        @Override
        public void execute(Runnable task) {
            time.after(0, () -> {
                if (up) {
                    task.run();
                }
            });
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            hasScheduled = true;
            var cancelled = new boolean[1];
            time.after(delayNanos, () -> {
                if (up && !cancelled[0]) {
                    runTimer(task);
                }
            });
            return () -> cancelled[0] = true;
        }

        /** Repeats a timer that has run out of memory without scheduling another, as the event loop does. */
        private void runTimer(Runnable task) {
            hasScheduled = false;
            try {
                task.run();
            } catch (OutOfMemoryError e) {
                if (!hasScheduled) {
                    schedule(Duration.ofSeconds(1).toNanos(), task);
                }
                if (hasMemory) {
                    throw e;
                }
            }
        }
    }

    /** The layer of an unrelated memberlist application. */
    private static final class Foreign implements Layer {
        @Override
        public void start(Membership membership) {}

        @Override
        public void message(byte[] data) {}

        @Override
        public void gossip(@Nullable String to, int overhead, int space, Consumer<byte[]> out) {
            out.accept(Bytes.utf8("hello").array());
        }

        @Override
        public byte[] localState(boolean join, List<Member> to) {
            return Bytes.utf8("state").array();
        }

        @Override
        public void remoteState(byte[] state, boolean join, @Nullable InetSocketAddress from) {}

        @Override
        public void joined(Member member) {}

        @Override
        public void updated(Member member) {}

        @Override
        public void departed(Member member) {}
    }

    private static InetSocketAddress address(int port) {
        try {
            return new InetSocketAddress(InetAddress.getByAddress(new byte[] {10, 0, 0, 1}), port);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }
}

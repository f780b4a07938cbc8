package io.dunlin.node.state.addresses;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.testkit.VirtualTime;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A seeded simulation of address allocation on virtual time. The network loses, duplicates and delays messages, and
 * partitions. Rows arrive late, and each node detects failures at a different time. A node's disk survives a crash, and
 * the node may be killed before or after any write.
 *
 * <p>No two live endpoints may have the same address; {@link #conflicts} records the violations.
 */
final class SimulatedAddresses {
    static final String NETWORK = "backend";

    private static final Duration TICK = Duration.ofMillis(250);
    private static final Duration SYNC = Duration.ofSeconds(2);
    static final long START_MILLIS = 1_700_000_000_000L;

    final SplittableRandom random;
    final Map<String, SimulatedNode> nodes = new TreeMap<>();
    final List<String> conflicts = new ArrayList<>();
    private final VirtualTime time = new VirtualTime();
    private final Map<String, byte[]> disks = new HashMap<>();
    private final PoolsConfig config;

    /** The pools of the nodes that do not use the common ones. */
    final Map<String, IpamConfig> ownRanges = new HashMap<>();

    private final boolean isPersistent;

    /** The probability that a message is lost. */
    double loss;

    double duplicates;
    /** The probability that a node is killed during a write. */
    double kills;
    /** The maximum delay of a message or row. */
    Duration delay = Duration.ofMillis(100);
    /** The maximum delay of failure detection. */
    Duration detection = Duration.ofSeconds(3);

    long grants;
    long killed;
    long unanswered;
    long writes;
    final List<Reason> refusals = new ArrayList<>();

    /** Thrown to simulate an immediate process exit. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    SimulatedAddresses(long seed, PoolsConfig config, boolean isPersistent) {
        this.random = new SplittableRandom(seed);
        this.config = config;
        this.isPersistent = isPersistent;
        time.pass(1); // the known seeds depend on the clock starting at 1
    }

    static PoolsConfig pools(String range, int prefix, Duration reclaimAfter) {
        return PoolsConfig.DEFAULT.ranges(IpamConfig.of().pool(range, prefix)).reclaimAfter(reclaimAfter);
    }

    SimulatedNode start(String name) throws IOException {
        var node = new SimulatedNode(name);
        nodes.put(name, node);
        node.begin();
        presenceChanged();
        return node;
    }

    SimulatedNode node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    List<SimulatedNode> up() {
        return nodes.values().stream().filter(each -> each.isUp).toList();
    }

    /** Partitions the network, so that nodes reach only their own partition. Unlisted nodes are in partition 0. */
    void partition(Map<String, Integer> parts) {
        nodes.values().forEach(each -> each.part = parts.getOrDefault(each.name, 0));
        presenceChanged();
    }

    void run(Duration duration) {
        time.pass(duration.toNanos());
    }

    private void later(Duration most, Runnable task) {
        time.after(1 + random.nextLong(most.toNanos()), task);
    }

    private void presenceChanged() {
        for (SimulatedNode seer : up()) {
            for (SimulatedNode seen : nodes.values()) {
                later(detection, () -> seer.look(seen.name));
            }
        }
    }

    private static boolean reaches(SimulatedNode from, SimulatedNode to) {
        return from.isUp && to.isUp && from.part == to.part;
    }

    /** One process of a node. A restart creates a new instance. */
    final class SimulatedNode implements AddressCluster, LedgerStore {
        final String name;
        final Map<String, List<IpAddress>> endpoints = new TreeMap<>();
        final Set<String> attaching = new HashSet<>();
        final ErrorLog errors;
        private final AddressProtocol protocol;
        private final SimulatedTables tables;
        private @Nullable NetworkSpec open;
        boolean isUp = true;
        boolean isDiskFull;
        String lastReason = "";
        private int part;
        private final Set<String> left = new HashSet<>();

        /** Whether the protocol misses its ticks. A partition must keep messages away meanwhile. */
        boolean isPaused;

        SimulatedNode(String name) throws IOException {
            this.name = name;
            this.errors = new ErrorLog(name);
            this.tables = new SimulatedTables(name, time.now(), this::onRemoved);
            AddressLedger ledger = GossipedAddresses.ledger(
                    name,
                    ownRanges.getOrDefault(name, config.ranges()),
                    this,
                    SimulatedAddresses.this::wallMillis,
                    time::now);
            var times = new AddressTimes(
                    time.now(),
                    false,
                    !nodes.isEmpty(),
                    Duration.ofSeconds(1).toNanos(),
                    config.patience().toNanos(),
                    config.reclaimAfter().toNanos());
            this.protocol =
                    new AddressProtocol(name, ledger, this, this, times, time::now, wallMillis() << 10, false, errors);
        }

        private void onRemoved(RowChange.Removed removed) {
            time.after(1, () -> runTask(() -> protocol.onRemoved(removed)));
        }

        private void begin() {
            put("node", name, Bytes.EMPTY);
            runTask(protocol::start);
            time.after(random.nextLong(TICK.toNanos()), this::tick);
            time.after(random.nextLong(SYNC.toNanos()), this::sync);
        }

        /** Runs a task, during which the process may be killed. */
        private void runTask(Runnable task) {
            if (isUp) {
                try {
                    task.run();
                    protocol.flush();
                } catch (Killed e) {
                    killed++;
                    crash();
                }
            }
        }

        private void tick() {
            if (!isPaused) {
                runTask(protocol::tick);
            }
            if (isUp) {
                time.after(TICK.toNanos(), this::tick);
            }
        }

        // ---- test operations

        void open(NetworkSpec asked) {
            runTask(() -> protocol.open(asked, NetworkOptions.DEFAULT, outcome -> {
                if (outcome instanceof NetworkDefinitions.Outcome.Opened(var record)) {
                    open = record.complete(asked);
                } else if (outcome instanceof NetworkDefinitions.Outcome.Refused(var _, var reason)) {
                    lastReason = reason;
                }
            }));
        }

        Optional<NetworkSpec> opened() {
            return Optional.ofNullable(open);
        }

        void close() {
            String network = Objects.requireNonNull(open).name();
            open = null;
            runTask(() -> protocol.close(network));
        }

        void attach(String endpoint) {
            if (open == null || endpoints.containsKey(endpoint) || !attaching.add(endpoint)) {
                return;
            }
            String network = open.name();
            runTask(() -> protocol.attach(network, endpoint, List.of(), false, outcome -> {
                attaching.remove(endpoint);
                switch (outcome) {
                    case AddressRequests.Outcome.Allocated(var addresses) -> attached(endpoint, addresses);
                    case AddressRequests.Outcome.Refused(var code, var _) -> refusals.add(code);
                    case AddressRequests.Outcome.TimedOut(var reason) -> {
                        unanswered++;
                        lastReason = reason;
                    }
                }
            }));
        }

        private void attached(String endpoint, List<IpAddress> addresses) {
            grants++;
            for (SimulatedNode other : up()) {
                other.endpoints.forEach((its, theirs) -> {
                    if (theirs.stream().anyMatch(addresses::contains)) {
                        conflicts.add(addresses + " of " + name + "/" + endpoint + " and " + other.name + "/" + its);
                    }
                });
            }
            endpoints.put(endpoint, addresses);
            Vni vni = Objects.requireNonNull(Objects.requireNonNull(open).vni());
            put(EndpointRecord.TABLE, RowKey.of(vni, endpoint), new EndpointRecord(vni, 0, addresses).encode());
        }

        /** Obtains addresses without announcing them, and adds them to the returned list when they arrive. */
        List<IpAddress> allocate(String holder, List<IpAddress> wanted) {
            var result = new ArrayList<IpAddress>();
            runTask(() -> protocol.attach(NETWORK, holder, wanted, true, outcome -> {
                if (outcome instanceof AddressRequests.Outcome.Allocated(var addresses)) {
                    result.addAll(addresses);
                }
            }));
            return result;
        }

        void abandon(String holder) {
            runTask(() -> protocol.abandon(NETWORK, holder));
        }

        Optional<String> missingOwner() {
            return protocol.missingOwner(NETWORK);
        }

        /** Returns the network's owner in this node's view. */
        String owner() {
            return protocol.definitions().find(NETWORK).orElseThrow().owner();
        }

        /** Delivers a message from an arbitrary sender. */
        void deliver(AddressMessage message) {
            runTask(() -> protocol.onMessage(message.encode()));
        }

        Optional<String> refusal(String endpoint) {
            return protocol.refusal(Objects.requireNonNull(open).name(), endpoint);
        }

        void detach(String endpoint) {
            if (endpoints.remove(endpoint) != null) {
                NetworkSpec network = Objects.requireNonNull(open);
                remove(EndpointRecord.TABLE, RowKey.of(Objects.requireNonNull(network.vni()), endpoint));
                runTask(() -> protocol.detach(network.name(), endpoint));
            }
        }

        int reclaim(String node) {
            var freed = new int[1];
            runTask(() -> freed[0] = protocol.reclaim(node));
            return freed[0];
        }

        /** Simulates SIGKILL: memory is lost, but the disk survives. */
        void crash() {
            isUp = false;
            endpoints.clear();
            presenceChanged();
        }

        /** Shuts down gracefully. The nodes that it reaches learn that it has left. */
        void leave() {
            runTask(protocol::saveDeferredChanges);
            up().stream().filter(each -> reaches(this, each)).forEach(each -> each.left.add(name));
            crash();
        }

        AddressLedger ledger() {
            return protocol.ledger();
        }

        // ---- disk

        @Override
        public Optional<byte[]> read() {
            return Optional.ofNullable(disks.get(name));
        }

        @Override
        public void write(byte[] content) throws IOException {
            if (isDiskFull) {
                throw new IOException("no space left");
            }
            writes++;
            boolean isKilled = random.nextDouble() < kills;
            if (isKilled && random.nextBoolean()) {
                throw new Killed();
            }
            if (isPersistent) {
                disks.put(name, content);
            }
            if (isKilled) {
                throw new Killed();
            }
        }

        // ---- gossip tables

        @Override
        public void put(String table, String key, Bytes value) {
            tables.put(table, key, value);
            tell();
        }

        @Override
        public void remove(String table, String key) {
            tables.remove(table, key);
            tell();
        }

        private void tell() {
            learn(name, tables.own());
            for (SimulatedNode other : up()) {
                if (other != this && random.nextDouble() >= loss) {
                    later(delay, () -> {
                        if (reaches(this, other)) {
                            other.learn(name, tables.own());
                        }
                    });
                }
            }
        }

        private void sync() {
            List<SimulatedNode> others = up().stream()
                    .filter(each -> each != this && reaches(this, each))
                    .toList();
            if (!others.isEmpty()) {
                SimulatedNode other = others.get(random.nextInt(others.size()));
                other.tables.known().forEach(this::learn);
                tables.known().forEach(other::learn);
            }
            if (isUp) {
                time.after(SYNC.toNanos(), this::sync);
            }
        }

        private void learn(String owner, SimulatedTables.Snapshot told) {
            if (isUp) {
                tables.learn(owner, told);
            }
        }

        private void look(String other) {
            SimulatedNode seen = node(other);
            if (seen != this && reaches(this, seen)) {
                left.remove(other);
                tables.joined(other);
            } else {
                tables.gone(other, left.contains(other) ? RowChange.Cause.OWNER_LEFT : RowChange.Cause.OWNER_FAILED);
            }
        }

        @Override
        public Collection<Row> networks() {
            return tables.networks();
        }

        @Override
        public SortedSet<Row> endpoints(Vni vni) {
            return tables.endpoints(vni);
        }

        @Override
        public SortedSet<Row> services(Vni vni) {
            return tables.services(vni);
        }

        @Override
        public boolean isAlive(String node) {
            return tables.isAlive(node);
        }

        @Override
        public Collection<Row> rows(String table, String key) {
            return tables.rows(table, key);
        }

        @Override
        public boolean hasLeft(String node) {
            return left.contains(node);
        }

        @Override
        public int others() {
            return tables.others();
        }

        @Override
        public boolean hasRowsOfOthers() {
            return nodes.keySet().stream().anyMatch(tables::isAlive);
        }

        @Override
        public void announce(String network, NetworkRecord record) {
            put(NetworkRecord.TABLE, network, record.encode());
        }

        @Override
        public void withdraw(String network) {
            remove(NetworkRecord.TABLE, network);
        }

        @Override
        public void send(String node, Bytes message) {
            int copies = random.nextDouble() < duplicates ? 2 : 1;
            for (int i = 0; i < copies; i++) {
                Duration most = random.nextDouble() < duplicates ? Duration.ofSeconds(10) : delay;
                if (random.nextDouble() >= loss) {
                    later(most, () -> {
                        SimulatedNode receiver = nodes.get(node);
                        if (receiver != null && isUp && reaches(this, receiver)) {
                            receiver.runTask(() -> receiver.protocol.onMessage(message));
                        }
                    });
                }
            }
        }
    }

    private long wallMillis() {
        return START_MILLIS + time.now() / 1_000_000;
    }
}

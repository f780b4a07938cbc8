package io.dunlin.node.network.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.node.ClusterListener;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.PendingRebuild;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.peers.PeerVteps;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the calls that result from gossiped rows, for listeners of any speed that subscribe at any time. */
class ClusterViewTest {
    private static final Vni VNI = new Vni(7);
    private static final Map<Vni, String> ATTACHED = Map.of(VNI, "net");
    private static final IpAddress SELF = IpAddress.parse("192.0.2.1");

    private final ErrorLog errors = new ErrorLog("me");
    private final PendingRebuild rebuild = new PendingRebuild("routes and names", errors, () -> 0);
    private final RejectionLog rejections = new RejectionLog("me");
    private final GossipedPeers peers = new GossipedPeers(
            "me",
            new PeerVteps(SELF, SELF, 4789, 4789, rejections),
            rejections,
            new KnownServices("me", () -> 0, rejections, errors, rebuild, () -> {}, _ -> {}));
    private final ClusterView view = new ClusterView(peers);
    private final List<Mirror> mirrors = new ArrayList<>();
    private Map<Vni, String> networks = ATTACHED;
    private Map<Vni, String> publishedNetworks = ATTACHED;

    /** A listener that rebuilds the state, and fails on a call that does not fit what it has been told. */
    private static final class Mirror implements ClusterListener {
        final DiffQueue queue;
        final Map<String, Boolean> hasFailed = new HashMap<>();
        final Set<PeerEndpoint> endpoints = new HashSet<>();
        final List<String> calls = new ArrayList<>();

        Mirror(int capacity) {
            queue = new DiffQueue(capacity);
        }

        void receive(int diffs) {
            ClusterDiff next;
            for (int i = 0; i < diffs && (next = queue.poll()) != null; i++) {
                next.describe(call -> call.accept(this));
            }
        }

        @Override
        public void nodeJoined(String node) {
            assertThat(hasFailed.put(node, false)).isIn(null, true);
            calls.add("joined " + node);
        }

        @Override
        public void nodeFailed(String node) {
            assertThat(hasFailed.put(node, true)).isFalse();
            calls.add("failed " + node);
        }

        @Override
        public void nodeLeft(String node) {
            assertThat(hasFailed.remove(node)).isNotNull();
            assertThat(endpoints).noneMatch(endpoint -> endpoint.node().equals(node));
            calls.add("left " + node);
        }

        @Override
        public void nodeRestarted(String node) {
            assertThat(hasFailed).containsKey(node);
            assertThat(endpoints).noneMatch(endpoint -> endpoint.node().equals(node));
            calls.add("restarted " + node);
        }

        @Override
        public void endpointAdded(String network, PeerEndpoint endpoint) {
            assertThat(hasFailed).containsEntry(endpoint.node(), endpoint.isHeld());
            assertThat(endpoints)
                    .noneMatch(other ->
                            other.node().equals(endpoint.node()) && other.name().equals(endpoint.name()));
            endpoints.add(endpoint);
            calls.add("added " + endpoint.name());
        }

        @Override
        public void endpointChanged(String network, PeerEndpoint before, PeerEndpoint now) {
            assertThat(now).isNotEqualTo(before);
            assertThat(hasFailed).containsEntry(now.node(), now.isHeld());
            assertThat(endpoints.remove(before)).isTrue();
            endpoints.add(now);
            calls.add("changed " + now.name());
        }

        @Override
        public void endpointRemoved(String network, PeerEndpoint endpoint) {
            assertThat(endpoints.remove(endpoint)).isTrue();
            calls.add("removed " + endpoint.name());
        }
    }

    private static Row node(String owner, long generation) {
        var vtep = IpAddress.parse("192.0.2." + (int) owner.charAt(0));
        return new Row(
                NodeRecord.TABLE,
                owner,
                new NodeRecord(4789, List.of(vtep), 1, null, null).encode(),
                owner,
                generation,
                1);
    }

    private static Row endpoint(String owner, long generation, String name, int host) {
        var address = IpAddress.parse("10.0." + (int) owner.charAt(0) + "." + host);
        var record = new EndpointRecord(VNI, 0, List.of(address));
        return new Row(EndpointRecord.TABLE, RowKey.of(VNI, name), record.encode(), owner, generation, 2);
    }

    private Mirror subscribe(int capacity) {
        publish();
        var mirror = new Mirror(capacity);
        view.snapshot().describe(call -> call.accept(mirror));
        mirrors.add(mirror);
        return mirror;
    }

    private void publish() {
        if (!networks.equals(publishedNetworks)) {
            view.networkChanged(VNI);
            publishedNetworks = networks;
        }
        ClusterDiff diff = view.update(networks::get);
        mirrors.forEach(mirror -> mirror.queue.add(diff));
    }

    private void add(Row row) {
        peers.apply(new RowChange.Added(row));
        publish();
    }

    private void remove(Row row, Cause cause) {
        peers.apply(new RowChange.Removed(row, cause));
        publish();
    }

    @Test
    void theRowsOfANewRunMayArriveBeforeItsNodeRecord() {
        Mirror mirror = subscribe(100);
        add(node("a", 1));
        add(endpoint("a", 1, "web", 2));
        add(endpoint("a", 2, "web", 2));
        add(node("a", 2));

        mirror.receive(Integer.MAX_VALUE);

        assertThat(mirror.calls).containsExactly("joined a", "added web", "removed web", "restarted a", "added web");
    }

    @Test
    void aRepeatedAnnouncementOrAReturnAfterAPartitionIsNoRestart() {
        Mirror mirror = subscribe(100);
        add(node("a", 1));
        add(node("a", 1));
        remove(node("a", 1), Cause.OWNER_FAILED);
        add(node("a", 1));

        mirror.receive(Integer.MAX_VALUE);

        assertThat(mirror.calls).containsExactly("joined a", "failed a", "joined a");
    }

    @Test
    void aSlowListenerCostsBoundedMemoryAndStillLearnsOfARestart() {
        add(node("a", 1));
        Mirror mirror = subscribe(10);
        for (int i = 0; i < 10_000; i++) {
            add(endpoint("a", 1, "job" + i, 2));
            remove(endpoint("a", 1, "job" + i, 2), Cause.REMOVED);
            assertThat(mirror.queue.size()).isLessThanOrEqualTo(11);
        }
        remove(node("a", 1), Cause.OWNER_LEFT);
        add(node("a", 2));

        mirror.receive(Integer.MAX_VALUE);

        assertThat(mirror.calls).startsWith("joined a", "added job0", "removed job0", "added job1");
        assertThat(mirror.calls).containsOnlyOnce("restarted a").hasSizeLessThan(15);
        assertThat(mirror.endpoints).isEmpty();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 20);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyListenerReachesTheNodesStateByConsistentCalls(long seed) {
        var random = new Random(seed);
        var owners = List.of(new Owner("a", random), new Owner("b", random), new Owner("c", random));
        for (int step = 0; step < 400; step++) {
            if (step % 80 == 0) {
                subscribe(List.of(1, 5, 10_000).get(random.nextInt(3)));
            }
            if (random.nextInt(30) == 0) {
                networks = networks.isEmpty() ? ATTACHED : Map.of();
            }
            owners.get(random.nextInt(owners.size())).act();
            mirrors.forEach(mirror -> mirror.receive(random.nextInt(8) == 0 ? random.nextInt(10) : 0));
            if (step % 50 == 49) {
                publish();
                mirrors.forEach(this::assertCatchesUp);
            }
        }
    }

    private void assertCatchesUp(Mirror mirror) {
        mirror.receive(Integer.MAX_VALUE);
        var nodes = new HashMap<String, Boolean>();
        peers.nodes().forEach(node -> nodes.put(node.name(), node.hasFailed()));
        assertThat(mirror.hasFailed).isEqualTo(nodes);
        assertThat(mirror.endpoints)
                .containsExactlyInAnyOrderElementsOf(peers.endpoints(VNI, _ -> !networks.isEmpty()).stream()
                        .map(claim -> new PeerEndpoint(
                                RowKey.name(claim.key()),
                                claim.owner(),
                                claim.endpoint().addresses(),
                                claim.isRetained()))
                        .toList());
    }

    /** A remote node, whose rows arrive in any order and are split into batches at random. */
    private final class Owner {
        private final String name;
        private final Random random;
        private final Map<String, Row> rows = new HashMap<>();
        private long generation;
        private boolean hasFailed;

        Owner(String name, Random random) {
            this.name = name;
            this.random = random;
        }

        void act() {
            int choice = random.nextInt(10);
            if (hasFailed) {
                returnOrExpire(choice < 7);
            } else if (rows.isEmpty() || choice == 0) {
                restart();
            } else if (choice <= 2) {
                hasFailed = choice == 1;
                Cause cause = hasFailed ? Cause.OWNER_FAILED : Cause.OWNER_LEFT;
                deliver(rows.values().stream()
                        .<RowChange>map(row -> new RowChange.Removed(row, cause))
                        .toList());
                rows.values().removeIf(_ -> !hasFailed);
            } else if (choice <= 7) {
                Row row = randomEndpoint();
                rows.put(row.key(), row);
                deliver(List.of(new RowChange.Added(row)));
            } else {
                Row row = rows.remove(randomEndpoint().key());
                deliver(row == null ? List.of() : List.of(new RowChange.Removed(row, Cause.REMOVED)));
            }
        }

        private void returnOrExpire(boolean returns) {
            hasFailed = false;
            rows.values().removeIf(_ -> !returns);
            deliver(rows.values().stream().<RowChange>map(RowChange.Added::new).toList());
            peers.discardRetained(NodeRecord.TABLE, name);
            peers.discardRetained(EndpointRecord.TABLE, name);
        }

        private void restart() {
            generation++;
            var old = new HashMap<>(rows);
            rows.clear();
            var changes = new ArrayList<RowChange>();
            for (Row row : List.of(node(name, generation), randomEndpoint())) {
                rows.put(row.key(), row);
                old.remove(row.key());
                changes.add(new RowChange.Added(row));
            }
            old.values().forEach(row -> changes.add(new RowChange.Removed(row, Cause.REMOVED)));
            deliver(changes);
        }

        private Row randomEndpoint() {
            int index = random.nextInt(4);
            return endpoint(name, generation, "e" + index, 2 + 2 * index + random.nextInt(2));
        }

        private void deliver(List<RowChange> changes) {
            var shuffled = new ArrayList<>(changes);
            Collections.shuffle(shuffled, random);
            for (RowChange change : shuffled) {
                peers.apply(change);
                if (random.nextBoolean()) {
                    publish();
                }
            }
        }
    }
}

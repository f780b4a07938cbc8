package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.Backend;
import io.dunlin.node.platform.PortSearch;
import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.GroupRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.shortages.FailingAllocations;
import io.dunlin.shortages.HeapShortage;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives two nodes the same random history of gossip updates. One of them fails at random points, with a bug or a full heap,
 * and must end up like the other. {@code -Dseed=N} repeats one history.
 */
@Timeout(300)
@ExtendWith(FailingAllocations.class)
class RebuildPropertyTest {
    private static final int SEEDS = 40;
    private static final int BATCHES = 60;
    private static final int FLOWS = 3;

    private static final List<String> PEERS = List.of("a", "b", "c");
    private static final List<String> SERVICES = List.of("web", "example.com");

    /** A service that no update touches, so its flows must survive. */
    private static final String STABLE = "stable";

    private final LoopbackNodes nodes = new LoopbackNodes();
    private int failures;
    private int batchesWhileStale;

    @Test
    @Tag("slow")
    void aRebuiltNodeEqualsOneThatWasUpdatedStepByStepAndKeepsItsFlows() throws Exception {
        Long chosen = Long.getLong("seed");
        if (chosen != null) {
            compare(chosen);
            return;
        }
        for (long seed = 0; seed < SEEDS; seed++) {
            compare(seed);
        }
        assertThat(failures).as("injected failures").isGreaterThan(SEEDS * BATCHES / 5);
        assertThat(batchesWhileStale).as("batches after a failed rebuild").isGreaterThan(SEEDS);
    }

    private void compare(long seed) throws Exception {
        var random = new Random(seed);
        List<List<Update>> history = new History(random).batches();
        var expected = new ArrayList<List<String>>();
        try (ObservedNode node = start()) {
            for (List<Update> batch : history) {
                node.learn(batch);
                expected.add(node.state());
            }
            assertThat(node.errors()).as("seed %d without failures", seed).isEmpty();
        }

        try (ObservedNode node = start()) {
            synchronized (node.lock()) { // The node's own thread must not rebuild, so that the seed decides all.
                for (int i = 0; i < history.size(); i++) {
                    learnWithFailures(node, history.get(i), random);
                    String when = "seed " + seed + " after batch " + i;
                    assertThat(stableFlows(node)).as(when).isEqualTo(FLOWS);
                    if (node.isRebuildPending() && random.nextBoolean()) {
                        batchesWhileStale++;
                    } else {
                        node.rebuildIfPending();
                        assertThat(node.state()).as(when).containsExactlyElementsOf(expected.get(i));
                    }
                }
            }
        }
    }

    private void learnWithFailures(ObservedNode node, List<Update> batch, Random random) throws Exception {
        int at = random.nextInt(1 << random.nextInt(4, 12));
        HeapShortage failure = switch (random.nextInt(3)) {
            case 0 -> HeapShortage.of(index -> index == at, new ConcurrentModificationException("simulated bug"));
            case 1 -> HeapShortage.of(index -> index == at, new OutOfMemoryError("simulated"));
            default -> HeapShortage.of(index -> index >= at, new OutOfMemoryError("simulated"));
        };
        failure.retry(() -> node.deliver(batch));
        failures += failure.hasStruck() ? 1 : 0;
    }

    private ObservedNode start() throws Exception {
        var node = new ObservedNode(nodes.config("self", "127.0.0.1"));
        OverlayNetwork network = node.network();
        network.remote(RemoteSpec.named("static")
                .address(ObservedNode.SHARED.toString())
                .vtep("127.0.0.8"));
        Endpoint client =
                network.attach(EndpointSpec.named("client").address("10.0.0.60").inMemory());
        node.learn(List.of(
                added(node("z", "127.0.0.9", nodes.port(), 1)),
                added(service("z", STABLE, IpAddress.parse("10.0.0.50"), 1)),
                added(endpoint("z", "stable.1", IpAddress.parse("10.0.0.51"), ServiceRole.of(STABLE, 1), 1))));
        for (int port = 1; port <= FLOWS; port++) {
            byte[] packet = Ipv4Packet.of("10.0.0.60", "10.0.0.50")
                    .carrying(Transport.udp(port, 53, new byte[8]))
                    .bytes();
            assertThat(client.packets().write(ByteBuffer.wrap(packet))).isTrue();
        }
        await(() -> stableFlows(node) == FLOWS);
        return node;
    }

    private static int stableFlows(ObservedNode node) {
        return node.network().services().status(STABLE).stream()
                .flatMap(status -> status.backends().stream())
                .mapToInt(ServiceStatus.BackendStatus::flows)
                .sum();
    }

    private static Update added(Row row) {
        return new Update.Changed(new RowChange.Added(row));
    }

    private Row node(String name, String address, int port, long generation) {
        var record = NodeRecord.of(nodes.port(), IpAddress.parse(address), port, 1);
        return new Row(NodeRecord.TABLE, name, record.encode(), name, generation, 1);
    }

    private static Row service(String owner, String name, IpAddress vip, long generation) {
        var record =
                new ServiceRecord(ObservedNode.VNI, ServiceSpec.named(name).vip(vip.toString()), owner, generation);
        return new Row(ServiceRecord.TABLE, record.key(), record.encode(), owner, generation, 1);
    }

    private static Row endpoint(
            String owner, String name, IpAddress address, @Nullable ServiceRole role, long generation) {
        var record = new EndpointRecord(ObservedNode.VNI, 0, List.of(address), role);
        return new Row(EndpointRecord.TABLE, RowKey.of(ObservedNode.VNI, name), record.encode(), owner, generation, 1);
    }

    /** Peers that compete for a few names and addresses, and that fail, return and expire. */
    private final class History {
        private final Random random;
        private final Map<List<String>, Row> live = new LinkedHashMap<>();

        History(Random random) {
            this.random = random;
        }

        List<List<Update>> batches() {
            var batches = new ArrayList<List<Update>>();
            while (batches.size() < BATCHES) {
                var batch = new ArrayList<Update>();
                for (int steps = 1 + random.nextInt(6); steps > 0; steps--) {
                    step(pick(PEERS), batch);
                }
                batches.add(batch);
            }
            return batches;
        }

        private void step(String owner, List<Update> batch) {
            List<Row> owned = live.values().stream()
                    .filter(row -> row.owner().equals(owner))
                    .toList();
            switch (random.nextInt(12)) {
                case 0 -> owned.forEach(row -> batch.add(remove(row, Cause.OWNER_FAILED)));
                case 1 ->
                    List.of(NodeRecord.TABLE, EndpointRecord.TABLE, ServiceRecord.TABLE, GroupRecord.TABLE)
                            .forEach(table -> batch.add(new Update.OwnerExpired(table, owner)));
                case 2, 3 -> {
                    if (!owned.isEmpty()) {
                        batch.add(remove(pick(owned), Cause.REMOVED));
                    }
                }
                default -> batch.add(put(random.nextInt(20) == 0 ? malformed(newRow(owner)) : newRow(owner)));
            }
        }

        private Row newRow(String owner) {
            long generation = random.nextLong(1, 4);
            IpAddress address = pick(ObservedNode.ADDRESSES);
            var group = new GroupRecord(ObservedNode.VNI, ObservedNode.GROUP);
            ServiceRole role = ServiceRole.of(pick(SERVICES), 1)
                    .state(pick(List.of(Backend.State.HEALTHY, Backend.State.UNHEALTHY)));
            return switch (random.nextInt(8)) {
                case 0, 1 ->
                    node(
                            owner,
                            "127.0.0." + random.nextInt(2, 6),
                            pick(List.of(nodes.port(), PortSearch.FIRST_FREE_PORT)),
                            generation);
                case 2 -> service(owner, pick(SERVICES), address, generation);
                case 3 -> new Row(GroupRecord.TABLE, group.key(), group.encode(), owner, generation, 1);
                case 4 -> endpoint(owner, EndpointRecord.ingressName(owner), address, null, generation);
                case 5 -> endpoint(owner, "example.com", address, null, generation);
                default -> endpoint(owner, pick(List.of("web.1", "web.2")), address, role, generation);
            };
        }

        private static Row malformed(Row row) {
            return new Row(row.table(), row.key(), Bytes.wrap(new byte[1]), row.owner(), row.generation(), 1);
        }

        private Update put(Row row) {
            Row before = live.put(idOf(row), row);
            return before == null ? added(row) : new Update.Changed(new RowChange.Updated(before, row));
        }

        private Update remove(Row row, Cause cause) {
            live.remove(idOf(row));
            return new Update.Changed(new RowChange.Removed(row, cause));
        }

        private static List<String> idOf(Row row) {
            return List.of(row.table(), row.owner(), row.key());
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}

package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.RowChange.Cause;
import io.dunlin.gossip.Table;
import io.dunlin.lb.Backend;
import io.dunlin.node.network.services.ServicePolicies;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.platform.PortSearch;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.GroupRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.shortages.FailingAllocations;
import io.dunlin.shortages.HeapShortage;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;

/** Interrupts a change at each of its allocations, repeats it, and compares the node with one that had enough memory. */
@Timeout(300)
@ExtendWith(FailingAllocations.class)
class NodeShortageTest {
    private final LoopbackNodes nodes = new LoopbackNodes();

    @Test
    @Tag("slow")
    void aBatchOfGossipUpdatesThatIsAppliedAgainHasItsWholeEffect() throws Exception {
        try (var node = new ObservedNode(nodes.config("self", "127.0.0.1"))) {
            List<List<Update>> batches = lifeOfTwoPeers();
            var listener = new RecordingListener();
            var _ = node.peers().subscribe(listener);
            var expected = new ArrayList<List<String>>();
            for (List<Update> batch : batches) {
                node.learn(batch);
                expected.add(node.state());
            }
            assertThat(expected).doesNotHaveDuplicates();

            var rounds = new AtomicInteger(1);
            HeapShortage.atEachAllocation(shortage -> {
                for (int i = 0; i < batches.size(); i++) {
                    List<Update> batch = batches.get(i);
                    shortage.retry(() -> node.learn(batch));
                    assertThat(node.state()).as("after batch %d", i).containsExactlyElementsOf(expected.get(i));
                }
                assertThat(node.serviceRemovals()).isEqualTo(rounds.incrementAndGet());
            });

            await(() -> Collections.frequency(listener.events(), "left b") == rounds.get());
            assertThat(listener.events().stream().filter(event -> event.startsWith("added net/example.com")))
                    .hasSize(rounds.get());
        }
    }

    private List<List<Update>> lifeOfTwoPeers() {
        Row a = node("a", nodes.port());
        Row b = node("b", PortSearch.FIRST_FREE_PORT);
        var record =
                new ServiceRecord(ObservedNode.VNI, ServiceSpec.named("web").vip("10.0.0.5"), "a", 1);
        var service = new Row(ServiceRecord.TABLE, record.key(), record.encode(), "a", 1, 1);
        var members = new GroupRecord(ObservedNode.VNI, ObservedNode.GROUP);
        var group = new Row(GroupRecord.TABLE, members.key(), members.encode(), "a", 1, 1);
        Row backend = endpoint("a", "web.1", "10.0.0.2", ServiceRole.of("web", 1));
        Row unhealthy =
                endpoint("a", "web.1", "10.0.0.2", ServiceRole.of("web", 1).state(Backend.State.UNHEALTHY));
        Row ingress = endpoint("a", EndpointRecord.ingressName("a"), "10.0.0.3", null);
        Row successor = endpoint("b", "example.com", "10.0.0.2", null);
        Row[] ofA = {a, service, group, unhealthy, ingress};
        return List.of(
                added(backend, a, service, group, ingress),
                added(unhealthy),
                removed(Cause.OWNER_FAILED, ofA),
                added(b, successor),
                Stream.of(ofA)
                        .map(Row::table)
                        .distinct()
                        .<Update>map(table -> new Update.OwnerExpired(table, "a"))
                        .toList(),
                removed(Cause.OWNER_LEFT, b, successor));
    }

    private Row node(String name, int port) {
        var record = NodeRecord.of(nodes.port(), IpAddress.parse("127.0.0.2"), port, 1);
        return new Row(NodeRecord.TABLE, name, record.encode(), name, 1, 1);
    }

    private static Row endpoint(String owner, String name, String address, @Nullable ServiceRole role) {
        var record = new EndpointRecord(ObservedNode.VNI, 0, List.of(IpAddress.parse(address)), role);
        return new Row(EndpointRecord.TABLE, RowKey.of(ObservedNode.VNI, name), record.encode(), owner, 1, 1);
    }

    private static List<Update> added(Row... rows) {
        return Stream.of(rows)
                .<Update>map(row -> new Update.Changed(new RowChange.Added(row)))
                .toList();
    }

    private static List<Update> removed(Cause cause, Row... rows) {
        return Stream.of(rows)
                .<Update>map(row -> new Update.Changed(new RowChange.Removed(row, cause)))
                .toList();
    }

    @Test
    void aStaticRemoteThatHasFailedToOpenOrCloseIsListedUntilItIsClosed() throws Exception {
        try (var node = new ObservedNode(nodes.config("self", "127.0.0.1"))) {
            OverlayNetwork network = node.network();
            var spec = RemoteSpec.named("example.com").address("10.0.0.2").vtep("127.0.0.2");
            List<String> without = node.state();
            RemoteEndpoint first = network.remote(spec);
            List<String> with = node.state();
            first.close();
            assertThat(with).isNotEqualTo(without);

            HeapShortage.atEachAllocation(shortage -> {
                if (!shortage.allows(() -> network.remote(spec))) {
                    network.remotes().forEach(RemoteEndpoint::close);
                    assertThat(node.state()).containsExactlyElementsOf(without);
                    network.remote(spec);
                }
                assertThat(node.state()).containsExactlyElementsOf(with);
                shortage.retry(() -> network.remotes().forEach(RemoteEndpoint::close));
                assertThat(node.state()).containsExactlyElementsOf(without);
            });
        }
    }

    @Test
    @Tag("slow")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
    void anAccessPolicyThatIsLearnedAgainIsEnforced() throws Exception {
        try (var cluster = new PolicyNodes(240)) {
            OverlayNode server = cluster.start(1);
            OverlayNode operator = cluster.start(2);
            OverlayNetwork own = server.network(PolicyNodes.NETWORK);
            OverlayNetwork other = operator.network(PolicyNodes.NETWORK);
            own.attach(PolicyNodes.endpoint("web.1", 2).sockets().service("web"));
            PolicyNodes.awaitEndpoints(own, other);
            var guards = (Guards) ObservedNode.field(server.parts(), "guards");
            ServicePolicies policies =
                    server.parts().networks.snapshot().getFirst().policies();
            Table table = server.parts().membership.member().orElseThrow().table(PolicyRecord.TABLE);
            ClusterMember sender = operator.parts().membership.member().orElseThrow();

            HeapShortage.atEachAllocation(shortage -> {
                for (AccessPolicy policy : List.of(AccessPolicy.allowFrom("db"), AccessPolicy.OPEN)) {
                    synchronized (server.parts().lock) { // The node's own thread must not come first.
                        long before = latestVersion(table, operator.name());
                        other.policies().set("web", policy);
                        sender.synchronizeWith(server.name());
                        await(() -> latestVersion(table, operator.name()) > before);

                        shortage.retry(policies::learn);
                        assertThat(guards.isEmpty()).isEqualTo(policy.isOpen());
                    }
                }
            });
            HeapShortage.atEachAllocation(shortage -> {
                shortage.retry(() -> policies.setManaged(Map.of("web", AccessPolicy.allowFrom("db"))));
                assertThat(guards.isEmpty()).isFalse();
                shortage.retry(() -> policies.setManaged(Map.of()));
                assertThat(guards.isEmpty()).isTrue();
            });
        }
    }

    private static long latestVersion(Table table, String owner) {
        return table.rows().stream()
                .filter(row -> PolicyRecord.serviceOfFirstPart(row.key()).isPresent())
                .filter(row -> row.owner().equals(owner))
                .mapToLong(Row::version)
                .max()
                .orElse(0);
    }
}

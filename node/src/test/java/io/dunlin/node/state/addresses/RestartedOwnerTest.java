package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.NetworkSpec;
import io.dunlin.node.state.addresses.SimulatedAddresses.SimulatedNode;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An owner without a state file restarts alone, creates its network again, and then meets the older definition. */
class RestartedOwnerTest {
    private static final NetworkSpec BACKEND = NetworkSpec.named(SimulatedAddresses.NETWORK);

    private final SimulatedAddresses cluster =
            new SimulatedAddresses(1, SimulatedAddresses.pools("10.0.0.0/16", 24, Duration.ofDays(1)), false);

    /** Starts a node, and attaches an endpoint with the same name. */
    private SimulatedNode start(String name) throws IOException {
        SimulatedNode node = cluster.start(name);
        attach(node);
        return node;
    }

    private void attach(SimulatedNode node) {
        node.open(BACKEND);
        cluster.run(Duration.ofSeconds(7));
        node.attach(node.name);
        cluster.run(Duration.ofSeconds(3));
        assertThat(node.endpoints).containsKey(node.name);
    }

    private SimulatedNode restartAlone(String name) throws IOException {
        cluster.node(name).crash();
        cluster.run(Duration.ofSeconds(5));
        SimulatedNode node = cluster.start(name);
        cluster.partition(Map.of(name, 1));
        attach(node);
        return node;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void theMergeNeitherFreesAnAddressNorDelaysAllocation(int delaySeconds) throws IOException {
        start("web");
        SimulatedNode peer = start("peer");
        SimulatedNode web = restartAlone("web");
        cluster.run(Duration.ofSeconds(delaySeconds)); // Varies the time from the merge to the next audit.
        cluster.partition(Map.of());

        for (int second = 0; second < 90; second++) {
            cluster.run(Duration.ofSeconds(1));
            peer.attach("e" + second);
        }

        assertThat(cluster.conflicts).isEmpty();
        assertThat(web.refusal("web")).isEmpty();
        assertThat(peer.refusal("peer")).isEmpty();
        assertThat(peer.endpoints).containsKey("e10");
    }

    @Test
    void anAddressAllocatedAloneYieldsToTheEndpointThatHadItBefore() throws IOException {
        start("web");
        SimulatedNode peer = start("peer");
        SimulatedNode web = restartAlone("web");
        web.attach("early");
        cluster.run(Duration.ofSeconds(1));
        assertThat(web.endpoints.get("early")).isEqualTo(peer.endpoints.get("peer"));

        cluster.partition(Map.of());
        cluster.run(Duration.ofSeconds(15));

        assertThat(peer.refusal("peer")).isEmpty();
        assertThat(web.refusal("web")).isEmpty();
        assertThat(web.refusal("early"))
                .hasValueSatisfying(why -> assertThat(why).contains("endpoint \"peer\" of node peer"));
    }

    @Test
    void anAddressAnnouncedSinceTheLastAuditIsSkipped() throws IOException {
        SimulatedNode web = start("web");
        for (int host = 3; host < 20; host += 2) {
            List<IpAddress> next = List.of(IpAddress.parse("10.0.0." + host));
            announce(web, "static" + host, next);
            web.attach("e" + host);
            assertThat(web.endpoints.get("e" + host)).isNotNull().isNotEqualTo(next);
        }
    }

    @Test
    void aRetainedAddressIsNotGrantedAgainWhileAnotherEndpointAnnouncesIt() throws IOException {
        SimulatedNode web = start("web");
        SimulatedNode peer = start("peer");
        List<IpAddress> retained = Objects.requireNonNull(peer.endpoints.get("peer"));
        peer.crash();
        cluster.run(Duration.ofSeconds(5));
        announce(web, "static", retained);

        assertThat(start("peer").endpoints.get("peer")).isNotEqualTo(retained);
    }

    private static void announce(SimulatedNode node, String endpoint, List<IpAddress> addresses) {
        Vni vni = Objects.requireNonNull(node.opened().orElseThrow().vni());
        node.put(EndpointRecord.TABLE, RowKey.of(vni, endpoint), new EndpointRecord(vni, 0, addresses).encode());
    }
}

package io.dunlin.ipsec.rotation.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.rotation.internal.RotationCost.NodeCost;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the messages and bytes that a key rotation costs each node depend only on the number of nodes. */
class RotationCostTest {
    /**
     * The maximum backlog, per cluster node, at a node that cannot keep up with incoming messages. A real node can
     * queue 4,096.
     */
    private static final int MOST_WAITING_PER_NODE = 4;

    @Test
    void keyExchangesFitInTheQueueAndTakeFewTables() {
        measureKeyExchanges(100, 0);
    }

    /** In the order of names, node 0 initiates all of its key exchanges, and node 99 responds to all. */
    @ParameterizedTest
    @ValueSource(ints = {0, 99})
    @EnabledIfSystemProperty(named = "dunlin.long", matches = "true", disabledReason = "takes half a minute: -Plong")
    void keyExchangesWithManyNodesDoToo(int hub) {
        measureKeyExchanges(300, hub);
    }

    private static void measureKeyExchanges(int nodes, int hub) {
        var authority = new TestAuthority();
        for (int i = 0; i < nodes; i++) {
            authority.admit("node-" + i);
        }
        var cost = new RotationCost(1, nodes, authority::of, OptionalInt.of(hub));
        cost.begin();
        NodeCost share = cost.rotate().get(hub);
        cost.close();
        System.out.println("node " + hub + " of " + nodes + ": " + share);
        assertThat(share.sent()).as("%s", share).isLessThan(14L * nodes);
        assertThat(share.bytes()).as("%s", share).isBetween(1_700L * nodes, 5_000L * nodes);
        assertThat(share.maxQueued()).as("%s", share).isLessThan(MOST_WAITING_PER_NODE * nodes);
        assertThat(share.published()).as("%s", share).isLessThan(25);
        assertThat(share.switchedNanos())
                .as("%s", share)
                .isLessThan(Duration.ofSeconds(15).toNanos());
    }
}

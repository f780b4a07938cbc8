package io.dunlin.ipsec.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.rotation.RotationCost.NodeCost;
import java.time.Duration;
import java.util.List;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Checks that the messages and bytes that a key rotation costs each node depend only on the number of nodes. */
class RotationCostTest {
    /**
     * The maximum backlog, per cluster node, at a node that cannot keep up with incoming messages. A real node can
     * queue 4,096.
     */
    private static final int MOST_WAITING_PER_NODE = 4;

    @Test
    void aTurnCostsSevenMessagesForEachPeer() {
        measure(60);
    }

    @Test
    @EnabledIfSystemProperty(named = "dunlin.long", matches = "true", disabledReason = "takes minutes: -Plong")
    void aTurnCostsSevenMessagesForEachPeerOfManyToo() {
        measure(300);
    }

    private static void measure(int nodes) {
        var cost = new RotationCost(1, nodes);
        cost.begin();
        List<NodeCost> shares = cost.rotate();
        cost.close();
        String figures =
                "%d nodes: messages %d, bytes %d, waiting %d, work %.1f ms, switched after %.2f s, tables %d (the most of each)"
                        .formatted(
                                nodes,
                                most(shares, NodeCost::sent),
                                most(shares, NodeCost::bytes),
                                most(shares, NodeCost::maxQueued),
                                most(shares, NodeCost::workNanos) / 1e6,
                                most(shares, NodeCost::switchedNanos) / 1e9,
                                most(shares, NodeCost::published));
        System.out.println(figures);
        assertThat(most(shares, NodeCost::sent)).as(figures).isLessThan(12L * nodes);
        assertThat(most(shares, NodeCost::bytes)).as(figures).isLessThan(1_500L * nodes);
        assertThat(most(shares, NodeCost::maxQueued)).as(figures).isLessThan(MOST_WAITING_PER_NODE * (long) nodes);
        assertThat(most(shares, NodeCost::published))
                .as("the data path takes few tables: " + figures)
                .isLessThan(10);
        assertThat(most(shares, NodeCost::switchedNanos))
                .as(figures)
                .isLessThan(Duration.ofSeconds(10).toNanos());
    }

    private static long most(List<NodeCost> shares, ToLongFunction<NodeCost> what) {
        return shares.stream().mapToLong(what).max().orElseThrow();
    }
}

package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.GossipConfig;
import org.junit.jupiter.api.Test;

class NodeOptionsTest {
    private static String reachedAt(NodeConfig config) {
        return String.valueOf(NodeOptions.DEFAULT.reachedAt(config));
    }

    @Test
    void theDataPathIsReachedWhereGossipIsIfBothListenOnOneAddress() {
        NodeConfig node = NodeConfig.named("a").dataPath("10.99.0.2");
        GossipConfig gossip = GossipConfig.named("a").advertise("203.0.113.1");
        assertThat(reachedAt(node)).isEqualTo("10.99.0.2");
        assertThat(reachedAt(node.gossip(gossip.listen("10.99.0.2")))).isEqualTo("203.0.113.1");
        assertThat(NodeOptions.DEFAULT.advertise("203.0.113.2").reachedAt(node.gossip(gossip.listen("10.99.0.2"))))
                .hasToString("203.0.113.2");
        assertThat(reachedAt(node.gossip(gossip.listen("10.77.0.2"))))
                .as("another network")
                .isEqualTo("10.99.0.2");
        assertThat(reachedAt(node.gossip(gossip.listen("0.0.0.0"))))
                .as("all networks")
                .isEqualTo("10.99.0.2");
        assertThat(reachedAt(node.gossip(gossip.listen("10.99.0.2").advertise("host.example"))))
                .isEqualTo("10.99.0.2");
    }

    @Test
    void anExplicitBufferLimitWinsOverASharedHeapInEitherOrder() {
        NodeOptions limited = NodeOptions.DEFAULT.bufferLimit(1 << 20);

        assertThat(NodeOptions.DEFAULT.sharedHeap()).isNotEqualTo(NodeOptions.DEFAULT);
        assertThat(limited.sharedHeap()).isEqualTo(limited);
        assertThat(NodeOptions.DEFAULT.sharedHeap().bufferLimit(1 << 20)).isEqualTo(limited);
        assertThat(NodeOptions.DEFAULT.sharedHeap().newBufferBudget().limit())
                .isEqualTo(NodeOptions.DEFAULT.newBufferBudget().limit());
    }

    @Test
    void refusesAnAddressToAdvertiseThatNobodyReaches() {
        NodeConfig node = NodeConfig.named("a").dataPath("10.99.0.2");
        assertThatThrownBy(() -> NodeOptions.DEFAULT.advertise("0.0.0.0"))
                .hasMessage(
                        "cannot advertise 0.0.0.0 as the data-path address: expected the unicast address of one host");
        assertThatThrownBy(() -> NodeOptions.DEFAULT.advertise("fd00::1").reachedAt(node))
                .hasMessage(
                        "node \"a\": the data path is on 10.99.0.2 but is advertised as fd00::1: both addresses must have the same IP version");
    }
}

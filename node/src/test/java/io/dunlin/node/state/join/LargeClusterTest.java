package io.dunlin.node.state.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class LargeClusterTest {
    private static final NodeRecord RECORD = NodeRecord.of(4789, IpAddress.parse("192.0.2.1"), 4789, 1);
    private static final List<Row> NODES =
            List.of(row("a", RECORD, false), row("b", RECORD, false), row("behind-nat", RECORD, true));

    private static Row row(String name, NodeRecord node, boolean isOutboundOnly) {
        var paths = new NodeRecord.Paths(Bytes.wrap(new byte[32]), isOutboundOnly, false, false, 1500, List.of());
        return new Row(NodeRecord.TABLE, name, node.with(paths).encode(), name, 1, 1);
    }

    @Test
    void theKeysOfOutboundOnlyNodesAreNotDeferred() {
        assertThat(LargeCluster.keyedOnDemand("a", NODES)).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void anOutboundOnlyNodeDefersNoKeys() {
        assertThat(LargeCluster.keyedOnDemand("behind-nat", NODES)).isEmpty();
    }
}

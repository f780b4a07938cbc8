package io.dunlin.node.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AffectedNetworksTest {
    private static final Update ENDPOINT = added(EndpointRecord.TABLE, "1/web");

    private static Update added(String table, String key) {
        return new Update.Changed(new RowChange.Added(new Row(table, key, Bytes.EMPTY, "peer", 1, 1)));
    }

    @Test
    void aRowAffectsOnlyItsOwnNetwork() {
        Update policy = added(PolicyRecord.TABLE, PolicyRecord.digestKey(new Vni(Vni.MAX)));
        assertThat(AffectedNetworks.of(List.of(ENDPOINT, added(ServiceRecord.TABLE, "2/db"), policy)))
                .contains(Set.of(new Vni(1), new Vni(2), new Vni(Vni.MAX)));
    }

    @Test
    void aNodeAffectsAllNetworks() {
        assertThat(AffectedNetworks.of(List.of(ENDPOINT, added(NodeRecord.TABLE, "peer"))))
                .isEmpty();
        assertThat(AffectedNetworks.of(List.of(new Update.OwnerExpired(ServiceRecord.TABLE, "peer"))))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "/web", "0/web", "-1/web", "x/web", "16777216/web", "99999999999/web"})
    void aMalformedKeyAffectsNone(String key) {
        assertThat(AffectedNetworks.of(List.of(added(EndpointRecord.TABLE, key))))
                .contains(Set.of());
    }
}

package io.dunlin.node.assembly;

import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.node.state.records.GroupRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.Vni;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the networks whose policies and conflicts a batch of gossip updates can change. */
final class AffectedNetworks {
    private AffectedNetworks() {}

    /** Returns empty if that may be any network, because a node has come or gone. */
    static Optional<Set<Vni>> of(List<Update> batch) {
        var affected = new LinkedHashSet<Vni>();
        for (Update update : batch) {
            if (!(update instanceof Update.Changed changed) || update.table().equals(NodeRecord.TABLE)) {
                return Optional.empty();
            }
            if (!update.table().equals(GroupRecord.TABLE)) {
                RowKey.vni(changed.change().row().key()).ifPresent(affected::add);
            }
        }
        return Optional.of(affected);
    }
}

package io.dunlin.node.state.peers;

import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.vxlan.VxlanDecap;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;

/**
 * The peers in a swarm that {@linkplain NodeRecord#supportsMigration support the migration to encryption}, by their
 * stand-in addresses. Changed under the node's lock; workers read it without the lock.
 */
final class UpgradedVteps implements VxlanDecap.EncryptingVteps {
    private volatile AddressMap<Boolean> vteps = AddressMap.empty();

    void set(String node, boolean isUpgraded) {
        IpAddress vtep = StandInAddress.of(node);
        if (contains(vtep.high(), vtep.low()) == isUpgraded) {
            return;
        }
        AddressMap.Edit<Boolean> edit = vteps.edit();
        if (isUpgraded) {
            edit.put(0, vtep.high(), vtep.low(), true);
        } else {
            edit.remove(0, vtep.high(), vtep.low());
        }
        vteps = edit.commit();
    }

    void adopt(UpgradedVteps copy) {
        vteps = copy.vteps;
    }

    @Override
    public boolean contains(long high, long low) {
        return vteps.get(0, high, low) != null;
    }
}

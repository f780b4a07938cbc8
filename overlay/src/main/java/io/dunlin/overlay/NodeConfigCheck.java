package io.dunlin.overlay;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.NodeConfig;

/** Refuses the settings of {@link Overlay.Builder#nodeConfig} that could not take effect. */
final class NodeConfigCheck {
    private NodeConfigCheck() {}

    /** Checks a default configuration to which the program's changes have been applied. */
    static void check(NodeConfig changed) {
        if (changed.dataPath() != null) {
            throw new IllegalArgumentException(
                    "nodeConfig cannot set the data-path address: use the builder's address");
        }
        GossipConfig gossip = changed.gossip();
        if (gossip == null) {
            return;
        }
        GossipConfig onlyProfile = GossipConfig.named(changed.name()).profile(gossip.profile());
        if (!gossip.equals(changed.isPlaintext() ? onlyProfile.plaintext() : onlyProfile)) {
            throw new IllegalArgumentException("of the gossip settings, nodeConfig can set only the profile: use the"
                    + " builder's keyFile, join, address and advertise");
        }
    }
}

package io.dunlin.node.platform;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import java.nio.file.Path;

/** The mark by which a node recognizes the devices and files that its earlier runs have left on the host. */
public final class NodeOwner {
    private NodeOwner() {}

    /** Returns a node's mark. Its name is not enough, because the nodes of two clusters may both be named after the host. */
    public static String of(NodeConfig config, NodeOptions options) {
        GossipConfig gossip = config.gossip();
        Path state = config.pools().stateFile();
        return String.join(
                "\n",
                config.name(),
                options.clusterName().orElse(""),
                gossip == null ? "" : gossip.label(),
                state == null ? "" : state.toAbsolutePath().normalize().toString());
    }
}

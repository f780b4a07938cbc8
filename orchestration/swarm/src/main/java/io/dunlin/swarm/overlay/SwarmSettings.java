package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.ipsec.rotation.internal.KeyRing;
import io.dunlin.ipsec.rotation.internal.KeyRingException;
import io.dunlin.ipsec.rotation.internal.KeyRingFile;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.settings.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Derives an overlay node's settings from its swarm. */
public final class SwarmSettings {
    private static final PrintableLog LOG = PrintableLog.of(SwarmSettings.class);

    /** The name of the key ring file in the swarm's state directory. */
    private static final String RING = "ring";

    private SwarmSettings() {}

    /** Returns the default key ring file, used by nodes that do not configure one. */
    public static Path ring(Path directory) {
        return directory.resolve(RING);
    }

    /**
     * Returns the default key ring file, first deleting it if it is corrupt. Deleting it is safe for a swarm node,
     * because the managers supply the gossip key and the other nodes supply the data-path keys.
     *
     * @param log receives a log line if the file is deleted
     */
    public static Path usableRing(Path directory, Consumer<String> log) throws IOException {
        Path ring = ring(directory);
        try {
            new KeyRingFile(ring).read().ifPresent(KeyRing::close);
        } catch (KeyRingException e) {
            Files.delete(ring);
            LOG.warn(
                    log,
                    "discarded the corrupt " + e.getMessage() + ". The node will fetch the keys from the swarm again");
        }
        return ring;
    }

    /**
     * Returns the node's configuration with the node name and gossip settings assigned by the swarm.
     *
     * @param membership the node's membership, which must have received its assignments. The assigned name has a suffix if
     *     another node already had the configured name
     * @param gossip the swarm's gossip configuration
     */
    public static NodeConfig complete(NodeConfig config, ClusterMember membership, GossipConfig gossip) {
        String name = membership.assignments().orElseThrow().view().name();
        return NodeConfig.of(config.settings().with(NodeSettings.NAME, name).with(NodeSettings.GOSSIP, gossip));
    }
}

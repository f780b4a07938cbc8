package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.SwarmPart;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.ipsec.rotation.KeyRing;
import io.dunlin.ipsec.rotation.KeyRingException;
import io.dunlin.ipsec.rotation.KeyRingFile;
import io.dunlin.node.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Settings of an overlay node that come from its swarm. */
public final class SwarmSettings {
    /** In the swarm's directory. */
    private static final String RING = "ring";

    private SwarmSettings() {}

    /** Returns the file of the keys that turn, for nodes that do not name one themselves. */
    public static Path ring(Path directory) {
        return directory.resolve(RING);
    }

    /**
     * Returns the same file as {@link #ring}, after deleting it if it is damaged. A swarm node does not depend on it: the
     * gossip key comes from the managers, and the other nodes supply the data path's keys.
     *
     * @param log gets a line if the file is deleted
     */
    public static Path usableRing(Path directory, Consumer<String> log) throws IOException {
        Path ring = ring(directory);
        try {
            new KeyRingFile(ring).read().ifPresent(KeyRing::close);
        } catch (KeyRingException e) {
            Files.delete(ring);
            log.accept("discarded the damaged " + e.getMessage() + ". The node gets the keys from the swarm again");
        }
        return ring;
    }

    /**
     * Completes a node's settings.
     *
     * @param part of the node in its swarm, which has heard from managers: it has an ending to its name there where another node has the same
     * @param gossip the swarm's
     */
    public static NodeConfig complete(NodeConfig config, SwarmPart part, GossipConfig gossip) {
        return new NodeConfig(
                part.news().orElseThrow().view().name(),
                config.dataPath(),
                config.port(),
                config.underlayMtu(),
                config.socket(),
                config.workers(),
                config.offloads(),
                config.aead(),
                gossip,
                config.keys(),
                config.pools(),
                config.names(),
                config.maxFlows());
    }
}

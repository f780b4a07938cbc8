package io.dunlin.overlay.join;

import io.dunlin.common.host.JdkModule;
import io.dunlin.common.host.PrivateFiles;
import io.dunlin.common.threads.Resources;
import io.dunlin.node.MemoryCluster;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.overlay.input.SwarmArtifact;
import io.dunlin.overlay.settings.EndpointSettings;
import io.dunlin.overlay.settings.JoinSettings;
import io.dunlin.overlay.settings.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** What a program's node joins: a cluster that has only gossip, or a swarm. The methods are called in this order. */
public sealed interface Cluster permits GossipCluster, SwarmCluster {
    /**
     * Returns a swarm if the settings have a token or the state directory has a membership, and else a cluster without
     * managers.
     *
     * @param memory the cluster in memory to join instead of one on the network, if any
     * @param resources takes ownership of what the cluster opens
     */
    static Cluster of(JoinSettings settings, Optional<MemoryCluster> memory, Progress progress, Resources resources)
            throws IOException {
        JdkModule.NET.require("an overlay");
        boolean isSwarm = settings.token().isPresent();
        if (isSwarm) {
            SwarmArtifact.require("a join token");
        }
        if (settings.state().isPresent()) {
            Path state = settings.state().get();
            if (Files.exists(state) && !Files.isDirectory(state)) {
                throw new BadInput("state " + state + " is not a directory");
            }
            isSwarm = isSwarm || SwarmArtifact.hasMembership(state);
            if (!isSwarm) {
                try {
                    PrivateFiles.claimDirectory(state);
                } catch (IOException e) {
                    throw new BadInput("cannot create the state directory " + state + ": " + OneLine.reason(e), e);
                }
            }
        }
        if (isSwarm
                && (memory.isPresent()
                        || settings.applyTo(NodeConfig.named(settings.name())).has(NodeSettings.GOSSIP))) {
            throw new BadInput("a member of a swarm can neither run in memory nor choose its gossip profile");
        }
        return isSwarm
                ? new SwarmCluster(settings, progress, resources)
                : new GossipCluster(settings, memory, progress, resources);
    }

    /** Returns whether managers allocate the addresses, and decide on services and access rules. */
    default boolean hasManagers() {
        return this instanceof SwarmCluster;
    }

    /** Blocks until the cluster is reachable, and returns the node's complete configuration. */
    Settings find() throws IOException, InterruptedException;

    /** Starts the node, without any network. */
    OverlayNode start(Settings setup) throws IOException;

    /** Begins to report the changes of the key file, or to follow the token file, if the secret comes from a file. */
    void followSecret(OverlayNode node) throws IOException;

    /**
     * Blocks until the node can open its network, and returns the name of that network.
     *
     * @throws BadInput if the network cannot be chosen, or the node's token does not allow the endpoint in it
     */
    String awaitNetwork(OverlayNode node, EndpointSettings endpoint) throws IOException, InterruptedException;
}

package io.dunlin.overlay.settings;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Setting;
import io.dunlin.node.settings.Settings;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * How a program's node finds its cluster. The secrets are read only if they are needed.
 *
 * @param name the name of the node
 * @param join the members or managers to join through, as {@code HOST[:PORT]}. The default port depends on which they are
 * @param address the underlay address or interface, with the gossip port or 0
 * @param key the cluster's gossip keys, which are wiped when the node has stopped
 * @param token a swarm's join token. Without {@code state}, the node is temporary
 * @param state the directory for the swarm membership, or for the addresses that this node allocates
 * @param node the node settings that the program has given. Gossip settings replace those that would be derived
 * @param nodeConfig changes the node's configuration, before the address and the gossip settings are added
 * @param file the node of a configuration file, which replaces the address, the key and all node settings but the cluster
 * @param isGuest whether the program only visits an existing network. A guest founds no cluster and creates no network,
 *     takes the labels of its token, and does not wait for a remedy
 * @param log receives the events of the swarm membership, and what the node has stopped waiting for
 */
public record JoinSettings(
        String name,
        List<String> join,
        Optional<HostPort> address,
        Optional<Secret<KeyRing>> key,
        Optional<Secret<String>> token,
        Optional<Path> state,
        NetworkSettings network,
        Settings node,
        UnaryOperator<NodeConfig> nodeConfig,
        Optional<ConfiguredNode> file,
        boolean isGuest,
        Wording wording,
        Consumer<String> log) {
    public Optional<String> clusterName() {
        return Optional.ofNullable(node.getOrNull(NodeSettings.CLUSTER));
    }

    /** Applies the program's node settings, and then its changes, to a configuration that has been derived for it. */
    public Settings applyTo(NodeConfig derived) {
        Settings all = derived.settings().with(node.without(NodeSettings.GOSSIP));
        IpAddress host = node.getOrNull(NodeSettings.ADVERTISE_HOST);
        if (host != null) {
            all = all.with(NodeSettings.ADVERTISE, host);
        }
        return all.replace(
                Setting.Owner.NODE_CONFIG, nodeConfig.apply(NodeConfig.of(all)).settings());
    }

    public List<HostPort> join(int defaultPort) {
        return join.stream()
                .map(text -> TypedAddress.parse(text, defaultPort))
                .distinct()
                .toList();
    }
}

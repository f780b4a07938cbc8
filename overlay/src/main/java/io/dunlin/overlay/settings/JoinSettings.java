package io.dunlin.overlay.settings;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.syntax.TypedAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * How a program's node finds its cluster. The secrets are read only if they are needed.
 *
 * @param name the name of the node
 * @param clusterName the name of the cluster. Only two different names exclude each other
 * @param join the members or managers to join through, as {@code HOST[:PORT]}. The default port depends on which they are
 * @param address the underlay address or interface, with the gossip port or 0
 * @param key the cluster's gossip keys, which are wiped when the node has stopped
 * @param token a swarm's join token. Without {@code state}, the node is temporary
 * @param state the directory for the swarm membership, or for the addresses that this node allocates
 * @param file the node of a configuration file, which replaces the address, the key and the tuning
 * @param isGuest whether the program only visits an existing network. A guest founds no cluster and creates no network,
 *     takes the labels of its token, and does not wait for a remedy
 * @param log receives the events of the swarm membership, and what the node has stopped waiting for
 */
public record JoinSettings(
        String name,
        Optional<String> clusterName,
        List<String> join,
        Optional<HostPort> address,
        Optional<Secret<KeyRing>> key,
        Optional<Secret<String>> token,
        Optional<Path> state,
        NetworkSettings network,
        NodeTuning tuning,
        Optional<ConfiguredNode> file,
        boolean isGuest,
        Wording wording,
        Consumer<String> log) {
    public List<HostPort> join(int defaultPort) {
        return join.stream()
                .map(text -> TypedAddress.parse(text, defaultPort))
                .distinct()
                .toList();
    }
}

package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeKeys;
import java.io.IOException;

/**
 * Records node public keys in the cluster state's {@link NodeKeys} when the key cannot be verified from the node ID.
 * Keys are recorded as early as possible, because a node that is offline during the first root CA rotation can later be
 * authenticated only by its recorded key.
 */
record KeyBinder(ClusterStore store) {
    /**
     * Records a node's public key if necessary, provided that the swarm's state format level supports it.
     *
     * @param presented the digest of the key that the node has authenticated with
     * @param key the digest of the key that the node will use from now on
     */
    void bind(String node, String presented, String key) throws IOException {
        if (!store.read(state -> isNeeded(state, node, key) && isPossible(state))) {
            return;
        }
        if (store.read(ClusterState::level) < ClusterState.NODE_KEYS_LEVEL) {
            Manager.require(store.change(new Command.RaiseLevel(ClusterState.NODE_KEYS_LEVEL)));
        }
        Manager.require(store.change(new Command.BindKey(node, presented, key)));
    }

    /**
     * Returns whether the node's public key must be recorded. A node of an earlier version is trusted on first use, so
     * even its original key is recorded.
     */
    private static boolean isNeeded(ClusterState state, String node, String key) {
        return !state.nodeKeys().isRecorded(node, key)
                && state.node(node)
                        .filter(entry -> !node.equals(key) || entry.level() < ClusterState.NODE_KEYS_LEVEL)
                        .isPresent();
    }

    /**
     * Returns whether the state format level supports recording keys, or can be raised to do so. The level is raised
     * only after the workers have been upgraded too, so that any of them can be promoted during a rolling upgrade.
     */
    private static boolean isPossible(ClusterState state) {
        return state.level() >= ClusterState.NODE_KEYS_LEVEL
                || state.nodes().stream().allMatch(node -> node.level() >= ClusterState.NODE_KEYS_LEVEL);
    }
}

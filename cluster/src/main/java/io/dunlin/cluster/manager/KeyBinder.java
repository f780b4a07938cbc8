package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeKeys;
import java.io.IOException;

/**
 * Records in the state's {@link NodeKeys} the keys that cannot be derived from a node's id. It does so as early as
 * possible, because a node that is offline during the first root CA rotation can be recognized only by its recorded
 * key.
 */
record KeyBinder(Agreement swarm) {
    /**
     * Records a node's key if that is needed and the swarm's format level allows it.
     *
     * @param shown the digest of the key that the node has authenticated with
     * @param key the digest of the key that it uses from now on
     */
    void bind(String node, String shown, String key) throws IOException {
        if (!swarm.read(state -> isNeeded(state, node, key) && isPossible(state))) {
            return;
        }
        if (swarm.read(ClusterState::level) < ClusterState.OF_NODE_KEYS) {
            Manager.require(swarm.change(new Command.RaiseLevel(ClusterState.OF_NODE_KEYS)));
        }
        Manager.require(swarm.change(new Command.BindKey(node, shown, key)));
    }

    /**
     * Returns whether the key must be recorded. A node of an earlier version is trusted on first use, so even its
     * original key is recorded.
     */
    private static boolean isNeeded(ClusterState state, String node, String key) {
        return !state.nodeKeys().isRecorded(node, key)
                && state.node(node)
                        .filter(entry -> !node.equals(key) || entry.level() < ClusterState.OF_NODE_KEYS)
                        .isPresent();
    }

    /**
     * Returns whether the format level allows recording keys, or can be raised. Raising it also waits for the workers,
     * so that any of them can be promoted during a rolling upgrade.
     */
    private static boolean isPossible(ClusterState state) {
        return state.level() >= ClusterState.OF_NODE_KEYS
                || state.nodes().stream().allMatch(node -> node.level() >= ClusterState.OF_NODE_KEYS);
    }
}

package io.dunlin.cluster.manager;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeKeys;
import java.io.IOException;

/**
 * Binds public keys to node IDs in the cluster state's {@link NodeKeys}. A binding is needed when the key cannot be
 * verified from the node ID only.
 *
 * <p>Keys are bound as early as possible. If a node is offline during the first root CA rotation, only its recorded key
 * can authenticate it afterwards.
 */
record KeyBinder(ClusterStore store) {
    /**
     * Records a node's public key if necessary, provided that the swarm's state format level supports it.
     *
     * @param presented the digest of the key that the node has authenticated with
     * @param key the digest of the key that the node will use from now on
     */
    void bind(String node, String presented, String key) throws IOException {
        if (!store.read(state -> isNeeded(state, node, key))) {
            return;
        }
        Manager.require(store.change(new Command.BindKey(node, presented, key)));
    }

    private static boolean isNeeded(ClusterState state, String node, String key) {
        // A node must be able to poll before the swarm is raised, because only then does it report its level.
        return state.level() >= ClusterState.NODE_KEYS_LEVEL
                && !state.nodeKeys().owns(node, key)
                && state.node(node).isPresent();
    }
}

package io.dunlin.cluster.state;

import io.dunlin.cluster.state.Command.RemoveNetwork;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The transitions that span networks, nodes, services and tasks. From {@link ClusterState#EXTENDED_LEVEL} on, a network
 * can be removed while the tasks of its removed services are still stopping:
 * <ol>
 *   <li>The network is retired. It is not listed, and its name is free, but it keeps its subnets and its VNI.
 *   <li>Nodes identify networks by name. A node with such a task therefore keeps the retired network in its view, and
 *       gets neither a new network of that name nor its tasks.
 *   <li>When the last of these tasks has ended, or its node has been removed, the subnets and the VNI are released.
 * </ol>
 */
record NetworkTransitions(StateData data) {
    Outcome create(NetworkEntry network) {
        String older = data.nodes.olderThan(ClusterState.EXTENDED_LEVEL, _ -> network.hasCustomGateway());
        if (!older.isEmpty()) {
            return Outcome.rejected(
                    Reason.TOO_NEW,
                    "network " + network.name() + " has a custom gateway, which not all nodes support: upgrade "
                            + older);
        }
        for (NetworkEntry retired : data.networks.retired()) {
            if (retired.conflictsWith(network)) {
                return Outcome.rejected(
                        Reason.IN_USE,
                        "network " + network.name() + " has the subnet or VNI of the removed network " + retired.name()
                                + ", whose tasks have not stopped yet: wait for them, or remove their node if it is down");
            }
        }
        NetworkEntry stored =
                data.encryptsByDefault() && network.awaitsEncryption() ? network.encryptedByDefault() : network;
        Outcome outcome = data.networks.create(stored, data.isExtended(), data.nowMillis);
        if (outcome instanceof Outcome.Done) {
            data.revisions.onNetworkChanged(network.id());
        }
        return outcome;
    }

    /** Encrypts the networks that were created below {@link ClusterState#ENCRYPTED_LEVEL}. */
    void onEncryptedLevel() {
        List<NetworkEntry> changed = data.networks.all().stream()
                .filter(NetworkEntry::awaitsEncryption)
                .toList();
        data.networks.encryptAwaiting();
        changed.forEach(network -> data.revisions.onNetworkChanged(network.id()));
    }

    Outcome remove(RemoveNetwork remove) {
        String id = remove.network();
        Optional<ServiceEntry> user = data.services.firstIn(id);
        if (user.isPresent()) {
            String name = data.networks.find(id).map(NetworkEntry::name).orElse(id);
            return Outcome.rejected(
                    Reason.IN_USE,
                    "network " + name + " is in use by service " + user.get().name());
        }
        List<TaskEntry> tasks = data.tasks.all().stream()
                .filter(task -> task.networks().contains(id))
                .toList();
        Outcome outcome = data.networks.retire(id, endpoint -> remove.isForced() || isLeftover(id, endpoint, tasks));
        if (outcome instanceof Outcome.Done) {
            releaseUnused(data);
            data.revisions.onNetworkChanged(id);
            if (data.isExtended()) {
                data.services.onNetworkRemoved();
            }
        }
        return outcome;
    }

    /** Returns whether an endpoint of a network without services is one that the swarm is about to detach by itself. */
    private boolean isLeftover(String network, ClusterState.Attached endpoint, List<TaskEntry> tasks) {
        return data.isExtended()
                && (data.networks
                                .find(network)
                                .filter(NetworkEntry::isAttachable)
                                .isEmpty()
                        || data.nodes
                                .find(endpoint.node())
                                .filter(node -> node.ingressEndpoint().equals(endpoint.endpoint()))
                                .isPresent()
                        || tasks.stream().anyMatch(task -> task.owns(endpoint)));
    }

    /** Releases the retired networks that no task is in. */
    static void releaseUnused(StateData data) {
        if (data.networks.retired().isEmpty()) {
            return;
        }
        Set<String> used = data.tasks.all().stream()
                .flatMap(task -> task.networks().stream())
                .collect(Collectors.toSet());
        for (NetworkEntry network : List.copyOf(data.networks.retired())) {
            if (!used.contains(network.id())) {
                data.networks.release(network, data.isExtended(), data.nowMillis);
            }
        }
    }
}

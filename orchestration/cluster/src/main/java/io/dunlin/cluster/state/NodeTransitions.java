package io.dunlin.cluster.state;

import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.RemoveNode;
import io.dunlin.cluster.state.Command.UpdateNode;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The transitions that add, change and remove nodes, with their effects on addresses, tasks and keys. */
record NodeTransitions(StateData data, TaskTransitions tasks) {
    Outcome change(String id, Supplier<Outcome> change) {
        Optional<NodeEntry> before = data.nodes.find(id);
        Outcome outcome = change.get();
        if (before.isPresent()
                && data.nodes.find(id).filter(before.get()::hasSettingsOf).isEmpty()) {
            data.revisions.onNodeChanged(id);
        }
        return outcome;
    }

    Outcome setRole(String id, Role role) {
        if (role == Role.MANAGER && data.temporary.contains(id)) {
            return Outcome.rejected(
                    Reason.NOT_ALLOWED,
                    "node " + data.nodes.find(id).map(NodeEntry::describe).orElse(id)
                            + " is temporary, so it has no disk for the Raft log and cannot be a manager: promote another node");
        }
        if (role == Role.MANAGER && data.onlyAttaches(id)) {
            return Outcome.rejected(
                    Reason.NOT_ALLOWED,
                    "node " + data.nodes.find(id).map(NodeEntry::describe).orElse(id)
                            + " has joined with a scoped token, so it cannot be a manager: promote another node");
        }
        return data.nodes
                .find(id)
                .filter(node -> role == Role.MANAGER && isTooOld(node))
                .map(this::tooOld)
                .orElseGet(() -> data.nodes.setRole(id, role));
    }

    Outcome update(UpdateNode update) {
        Optional<NodeEntry> node = data.nodes.find(update.node());
        if (node.isPresent() && data.revisions.of(node.get()).index() != update.expected()) {
            return Transitions.changed("node " + node.get().name());
        }
        Outcome outcome = setRole(update.node(), update.role());
        return outcome instanceof Outcome.Done
                ? data.nodes.change(update.node(), before -> before.settings(update.availability(), update.labels()))
                : outcome;
    }

    /**
     * Records the level that a node supports. A node that has been downgraded keeps its level while the swarm uses a
     * feature that it lacks. It cannot read its views then, so it starts no tasks and attaches no endpoints.
     */
    Outcome setLevel(String id, int level) {
        return data.nodes
                .find(id)
                .flatMap(node -> FeatureGate.refusal(data, node.level(level)))
                .orElseGet(() -> data.nodes.change(id, before -> before.level(level)));
    }

    /** Returns whether a node's software version is too old for the swarm's state format level. */
    private boolean isTooOld(NodeEntry node) {
        return node.level() < data.level;
    }

    private Outcome tooOld(NodeEntry node) {
        return Outcome.rejected(
                Reason.TOO_NEW,
                "node " + node.describe() + " runs a version that is too old to manage this swarm: upgrade it first");
    }

    Outcome add(AddNode add) {
        if (data.temporary.hasDeparted(add.node().id())) {
            return Outcome.rejected(
                    Reason.NOT_ALLOWED,
                    "node " + add.node().id() + " has departed from this swarm: join again with a new id");
        }
        if (add.node().role() == Role.MANAGER && isTooOld(add.node())) {
            return tooOld(add.node());
        }
        Optional<NetworkEntry> unsupported = data.networks.all().stream()
                .filter(network -> network.hasCustomGateway() && add.node().level() < ClusterState.EXTENDED_LEVEL)
                .findFirst();
        if (unsupported.isPresent()) {
            return Outcome.rejected(
                    Reason.TOO_NEW,
                    "node " + add.node().describe()
                            + " runs a version that does not support the custom gateway of network "
                            + unsupported.get().name() + ": upgrade it first");
        }
        Outcome outcome = Transitions.ifDone(
                FeatureGate.refusal(data, add.node()).orElseGet(() -> data.nodes.add(add)),
                () -> data.revisions.onNodeChanged(add.node().id()));
        if (outcome instanceof Outcome.Done && !add.replaced().isEmpty()) {
            releaseNode(add.replaced(), Optional.of(add.node().id()));
        }
        return outcome;
    }

    Outcome remove(RemoveNode remove) {
        Outcome outcome = data.nodes.remove(remove);
        if (outcome instanceof Outcome.Done) {
            releaseNode(remove.node(), Optional.empty());
        }
        return outcome;
    }

    private void releaseNode(String node, Optional<String> successor) {
        data.temporary.remove(node);
        releaseResources(node, successor);
        // Rotate the data-path keys immediately, because the removed node knows the current keys.
        data.keysDueMillis = data.nowMillis;
        data.temporary.onKeysRotated();
    }

    private void releaseResources(String node, Optional<String> successor) {
        data.tokens.removeNode(node);
        data.networks.handOver(node, successor, data.nowMillis);
        data.trust.removeNode(node);
        data.outcomes.removeNode(node);
        tasks.removeNode(node);
        data.revisions.onNodeChanged(node);
    }

    Outcome addTemporary(NodeEntry node) {
        return Transitions.ifDone(add(new AddNode(node.worker(), "")), () -> data.temporary.add(node.id()));
    }

    Outcome addScoped(NodeEntry node, String token) {
        return admit(node.id(), token, () -> addTemporary(node));
    }

    Outcome addStatefulScoped(NodeEntry node, String token) {
        return admit(node.id(), token, () -> add(new AddNode(node.worker(), "")));
    }

    private Outcome admit(String node, String token, Supplier<Outcome> add) {
        return data.tokens
                .refusal(token, node)
                .orElseGet(() -> Transitions.ifDone(add.get(), () -> data.tokens.addNode(node, token)));
    }

    Outcome move(String node, String token) {
        data.tokens.addNode(node, token);
        return Outcome.DONE;
    }

    /**
     * Removes a token with its nodes. They share one immediate key rotation, which also covers the token's nodes that
     * have departed in the last minutes.
     */
    Outcome revoke(String token) {
        if (data.tokens.find(token).isEmpty()) {
            return Outcome.rejected(Reason.NOT_FOUND, "token " + token + " not found");
        }
        for (String node : data.tokens.nodesOf(token)) {
            var _ = data.temporary.contains(node) ? removeTemporary(node) : remove(new RemoveNode(node, true));
        }
        data.tokens.remove(token);
        return retireKeys();
    }

    Outcome removeTemporary(String id) {
        Optional<NodeEntry> node = data.nodes.find(id).filter(_ -> data.temporary.contains(id));
        if (node.isEmpty()) {
            return Outcome.rejected(Reason.NOT_FOUND, "no temporary node of this swarm has the id " + id);
        }
        data.nodes.forget(id);
        data.temporary.depart(node.get(), data.nowMillis);
        releaseResources(id, Optional.empty());
        return Outcome.DONE;
    }

    /** Rotates the gossip and data-path keys if a temporary node that knows them has departed. */
    Outcome retireKeys() {
        if (data.temporary.rotateIfPending()) {
            data.keysDueMillis = data.nowMillis;
        }
        return Outcome.DONE;
    }

    /** Records a node's capacity. One that only attaches endpoints gets no tasks, whatever it offers. */
    Outcome setCapacity(String node, NodeCapacity offered) {
        data.tasks.setCapacity(
                node,
                data.onlyAttaches(node)
                        ? new NodeCapacity(List.of(), offered.resources(), offered.description())
                        : offered);
        return Outcome.DONE;
    }
}

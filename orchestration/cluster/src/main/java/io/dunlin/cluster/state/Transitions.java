package io.dunlin.cluster.state;

import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.AddRoot;
import io.dunlin.cluster.state.Command.AddScopedNode;
import io.dunlin.cluster.state.Command.AddStatefulScopedNode;
import io.dunlin.cluster.state.Command.AddTemporaryNode;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.BindKey;
import io.dunlin.cluster.state.Command.Certified;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.CreateSecret;
import io.dunlin.cluster.state.Command.CreateService;
import io.dunlin.cluster.state.Command.CreateToken;
import io.dunlin.cluster.state.Command.Detach;
import io.dunlin.cluster.state.Command.HoldsRoot;
import io.dunlin.cluster.state.Command.InitSwarm;
import io.dunlin.cluster.state.Command.MoveToToken;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.ProposeRoot;
import io.dunlin.cluster.state.Command.RaiseLevel;
import io.dunlin.cluster.state.Command.RemoveNetwork;
import io.dunlin.cluster.state.Command.RemoveNode;
import io.dunlin.cluster.state.Command.RemoveRoot;
import io.dunlin.cluster.state.Command.RemoveSecret;
import io.dunlin.cluster.state.Command.RemoveService;
import io.dunlin.cluster.state.Command.RemoveTemporaryNode;
import io.dunlin.cluster.state.Command.ReplaceRoot;
import io.dunlin.cluster.state.Command.ReportCapacity;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.RequireVerified;
import io.dunlin.cluster.state.Command.RetireKeys;
import io.dunlin.cluster.state.Command.RevokeToken;
import io.dunlin.cluster.state.Command.RotateRoot;
import io.dunlin.cluster.state.Command.RotateToken;
import io.dunlin.cluster.state.Command.ScheduleKeys;
import io.dunlin.cluster.state.Command.SealSecretsKey;
import io.dunlin.cluster.state.Command.SetCertificateValidity;
import io.dunlin.cluster.state.Command.SetHeartbeat;
import io.dunlin.cluster.state.Command.SetLevel;
import io.dunlin.cluster.state.Command.SetNode;
import io.dunlin.cluster.state.Command.SetRole;
import io.dunlin.cluster.state.Command.UpdateNode;
import io.dunlin.cluster.state.Command.UpdateSecret;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import io.dunlin.ipam.UsageListener;
import java.util.List;
import java.util.Optional;

/**
 * The transition function of the {@link ClusterState}. It authorizes and deduplicates each request, and dispatches the
 * command to the affected tables (nodes, networks, services and so on). Rules that span several tables are implemented
 * here. Outcomes must not change between versions, because old Raft logs are replayed.
 */
final class Transitions {
    private final StateData data;
    private final TaskTransitions tasks;
    private final NetworkTransitions networks;
    private final NodeTransitions nodes;

    Transitions(StateData data) {
        this.data = data;
        this.tasks = new TaskTransitions(data);
        this.networks = new NetworkTransitions(data);
        this.nodes = new NodeTransitions(data, tasks);
    }

    Outcome apply(Request request) {
        boolean isFirst = request.command() instanceof InitSwarm;
        if (data.swarm.isEmpty() != isFirst) {
            return Outcome.rejected(
                    Reason.NOT_ALLOWED,
                    isFirst
                            ? "this swarm (" + data.swarm + ") is already initialized"
                            : "the swarm is not initialized yet");
        }
        Optional<NodeEntry> sender = data.nodes.find(request.sender());
        if (!isFirst && sender.isEmpty()) {
            return Outcome.rejected(Reason.NOT_ALLOWED, "node " + request.sender() + " is no part of this swarm");
        }
        if (sender.isPresent() && !Permissions.allow(sender.get(), request.command())) {
            return Permissions.notAManager();
        }
        Optional<Outcome> known = data.outcomes.lookUp(request).or(() -> Permissions.checkScope(data, request));
        if (known.isPresent()) {
            return known.get();
        }
        data.nowMillis = Math.max(data.nowMillis, request.nowMillis());
        List<String> roots = List.copyOf(data.trust.roots());
        Outcome outcome = apply(request.command().atLevel(data.level));
        completeRotation();
        if (!roots.equals(data.trust.roots())) {
            // A token identifies the root CA, and a former manager may have created it.
            data.tokens.supersedeAll();
            data.revisions.onSwarmChanged();
        }
        data.changes++;
        if (data.nodes.find(request.sender()).isPresent()) {
            data.outcomes.put(request, outcome);
        }
        return outcome;
    }

    private Outcome apply(Command command) {
        if (command.minLevel() > data.level) {
            return Outcome.rejected(
                    Reason.TOO_NEW,
                    "this change needs format level " + command.minLevel() + ": the swarm is at level " + data.level);
        }
        Optional<Outcome> unsupported = FeatureGate.refusal(data.nodes.all(), command);
        if (unsupported.isPresent()) {
            return unsupported.get();
        }
        return switch (command) {
            case InitSwarm found -> init(found);
            case AddNode add -> nodes.add(add);
            case AddTemporaryNode(var node) -> nodes.addTemporary(node);
            case RemoveTemporaryNode(var node) -> nodes.removeTemporary(node);
            case RetireKeys _ -> nodes.retireKeys();
            case CreateToken(var token) -> createToken(token);
            case AddScopedNode(var node, var token) -> nodes.addScoped(node, token);
            case AddStatefulScopedNode(var node, var token) -> nodes.addStatefulScoped(node, token);
            case MoveToToken(var node, var token) ->
                Permissions.checkMove(data, node, token).orElseGet(() -> nodes.move(node, token));
            case RevokeToken(var token) -> nodes.revoke(token);
            case RequireVerified _ -> {
                data.requiresVerified = true;
                data.revisions.onSwarmChanged();
                yield Outcome.DONE;
            }
            case SetHeartbeat(var period) -> {
                data.heartbeat = period;
                data.revisions.onSwarmChanged();
                yield Outcome.DONE;
            }
            case SetRole(var node, var role) -> nodes.change(node, () -> nodes.setRole(node, role));
            case SetNode(var node, var availability, var labels) ->
                nodes.change(node, () -> data.nodes.change(node, before -> before.settings(availability, labels)));
            case UpdateNode update -> nodes.change(update.node(), () -> nodes.update(update));
            case SetLevel(var node, int newest) -> nodes.setLevel(node, newest);
            case RemoveNode remove -> nodes.remove(remove);
            case RotateToken(var role) -> {
                data.trust.rotateToken(role);
                data.revisions.onSwarmChanged();
                yield nodes.retireKeys();
            }
            case AddRoot(var root) -> data.trust.add(root);
            case RemoveRoot(var root) -> data.trust.remove(root);
            case CreateNetwork(var network) -> networks.create(network);
            case RemoveNetwork remove -> networks.remove(remove);
            case Attach attach ->
                data.nodes.find(attach.node()).isEmpty()
                        ? Nodes.notFound(attach.node())
                        : data.networks.attach(attach, isSwarmEndpoint(attach), data.nowMillis);
            case Detach(var network, var node, var endpoint) ->
                data.networks.detach(network, node, endpoint, data.nowMillis);
            case CreateService(var service) ->
                ifDone(
                        data.secrets
                                .missing(service.settings())
                                .orElseGet(() -> data.services.create(service, data.nowMillis)),
                        () -> data.revisions.onServiceChanged(service.id()));
            case UpdateService update -> tasks.updateService(update);
            case RemoveService(var service) -> tasks.removeService(service);
            case ScheduleKeys(long dueMillis) -> {
                data.keysDueMillis = dueMillis;
                yield Outcome.DONE;
            }
            case RaiseLevel(int higher) -> raise(higher);
            case ReplaceRoot replace when !data.secrets.isDecryptableWith(replace.root()) -> Secrets.concurrentChange();
            case ReplaceRoot replace ->
                data.trust.replace(
                        replace, data.nodes.all().stream().map(NodeEntry::id).toList());
            case ProposeRoot(var root) -> data.trust.propose(root);
            case HoldsRoot holds -> {
                data.trust.holds(holds);
                yield Outcome.DONE;
            }
            case RotateRoot rotate -> rotate(rotate);
            case BindKey bind ->
                data.nodes
                        .find(bind.node())
                        .map(node -> data.trust.bind(node, bind))
                        .orElseGet(() -> Nodes.notFound(bind.node()));
            case Certified(var node) -> {
                data.trust.certified(node);
                yield Outcome.DONE;
            }
            case SetCertificateValidity(long seconds) -> {
                data.trust.setValidity(seconds);
                data.revisions.onSwarmChanged();
                yield Outcome.DONE;
            }
            case ReportCapacity(var node, var capacity) -> nodes.setCapacity(node, capacity);
            case PlanTasks plan -> tasks.plan(plan);
            case ReportTasks report -> tasks.report(report);
            case SealSecretsKey key -> data.secrets.storeKey(key, data.trust.wrappingRoots());
            case CreateSecret(var secret) ->
                ifDone(
                        data.secrets.create(secret, data.nowMillis),
                        () -> data.revisions.onSecretChanged(secret.name()));
            case UpdateSecret update -> update(update);
            case RemoveSecret(var name) ->
                ifDone(
                        data.secrets.remove(name, data.services, data.tasks),
                        () -> data.revisions.onSecretChanged(name));
        };
    }

    static Outcome ifDone(Outcome outcome, Runnable consequence) {
        if (outcome instanceof Outcome.Done) {
            consequence.run();
        }
        return outcome;
    }

    private Outcome createToken(TokenEntry token) {
        return data.trust.roots().size() > 1
                ? Outcome.rejected(
                        Reason.NOT_ALLOWED,
                        "the root CA is being rotated, and a token would stop working when that completes:"
                                + " wait until \"swarm ca\" lists no more nodes, or remove them")
                : data.tokens.create(token);
    }

    private Outcome update(UpdateSecret update) {
        SecretEntry secret = data.secrets.all().stream()
                .filter(each -> each.id().equals(update.id()))
                .findFirst()
                .orElse(null);
        if (secret == null) {
            return Outcome.rejected(Reason.NOT_FOUND, "secret or config " + update.id() + " not found");
        }
        if (data.revisions.of(secret).index() != update.expected()) {
            return changed(SecretEntry.describe(secret.name()));
        }
        return secret.labels().equals(update.labels())
                ? Outcome.DONE
                : ifDone(
                        data.secrets.store(secret.labels(update.labels()), data.nowMillis),
                        () -> data.revisions.onSecretChanged(secret.name()));
    }

    static Outcome changed(String object) {
        return Outcome.rejected(
                Reason.STALE, "update out of sequence: " + object + " has been changed: read it and try again");
    }

    /**
     * Returns whether an endpoint may attach to a non-attachable network. {@link WorkerRequests} applies a stricter
     * check before the request is proposed.
     */
    private boolean isSwarmEndpoint(Attach attach) {
        return data.runsTasks()
                && (attach.endpoint().startsWith(ClusterState.INGRESS_PREFIX) || data.isTaskEndpoint(attach));
    }

    private Outcome rotate(RotateRoot rotate) {
        if (!data.secrets.hasKey(rotate.replacedKey())) {
            return Secrets.concurrentChange();
        }
        Outcome outcome = data.trust.rotate(
                rotate.root(),
                data.managerIds(),
                data.nodes.all().stream().map(NodeEntry::id).toList());
        if (outcome instanceof Outcome.Done) {
            data.secrets.replaceKey(rotate.secretsKey());
        }
        return outcome;
    }

    /**
     * Completes a root CA rotation once all nodes have switched to the new root CA. The data-path keys are then rotated
     * too: they are distributed by gossip, and until this point anyone with the old root CA's key could decrypt gossip
     * traffic.
     */
    private void completeRotation() {
        if (!data.trust.next().isEmpty() && data.trust.complete(data.managerIds())) {
            data.keysDueMillis = data.nowMillis;
        }
    }

    private Outcome init(InitSwarm found) {
        switch (IpamState.of(found.pools(), UsageListener.NONE)) {
            case Granted<IpamState>(IpamState fresh) -> data.pools = fresh;
            case Refused<IpamState>(var why) -> {
                return Outcome.rejected(Reason.INVALID, why.message());
            }
        }
        data.networks = new Networks(data.pools);
        data.services = new Services(data.pools, data.networks, () -> data.level);
        data.swarm = found.swarm();
        data.dataPathPort = found.dataPathPort();
        data.nodes.insert(found.manager().manager(0));
        return data.trust.add(found.root());
    }

    void takeOver(String manager) {
        List<String> before = data.managerIds();
        data.nodes.takeOver(manager);
        data.nodes.all().stream()
                .filter(node -> before.contains(node.id()) != (node.role() == Role.MANAGER))
                .forEach(node -> data.revisions.onNodeChanged(node.id()));
        data.networks.skipLostAllocations(manager);
        completeRotation();
    }

    Outcome restore(NodeEntry manager) {
        List.copyOf(data.tokens.all()).forEach(token -> nodes.revoke(token.id()));
        String replaced = data.nodes.all().stream()
                .filter(node -> node.name().equalsIgnoreCase(manager.name()))
                .map(NodeEntry::id)
                .findFirst()
                .orElse("");
        Outcome outcome = nodes.add(new AddNode(manager, replaced));
        takeOver(manager.id());
        return outcome;
    }

    private Outcome raise(int higher) {
        String older = data.nodes.olderThan(higher, node -> node.role() == Role.MANAGER);
        // The outcome must not depend on this manager's own version, because all managers must compute the same
        // outcome.
        if (!older.isEmpty()) {
            return Outcome.rejected(
                    Reason.TOO_NEW, "format level " + higher + " is not supported by all managers: upgrade " + older);
        }
        boolean encrypts = higher >= ClusterState.ENCRYPTED_LEVEL && !data.encryptsByDefault();
        Optional<Outcome> unsupported = FeatureGate.requireAll(
                        data.nodes.all(),
                        ClusterState.ENCRYPTED_LEVEL,
                        "format level " + higher + " encrypts running networks")
                .filter(_ -> encrypts);
        if (unsupported.isPresent()) {
            return unsupported.get();
        }
        boolean wasExtended = data.isExtended();
        data.level = Math.max(data.level, higher);
        if (data.isExtended() && !wasExtended) {
            tasks.onExtendedLevel();
            data.revisions.onExtendedLevel();
        }
        if (encrypts) {
            networks.onEncryptedLevel();
        }
        return Outcome.DONE;
    }
}

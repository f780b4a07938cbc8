package io.dunlin.cluster.state;

import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.CreateService;
import io.dunlin.cluster.state.Command.CreateToken;
import io.dunlin.cluster.state.Command.RequireVerified;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Keeps a feature out of a swarm that has a node without it, and such nodes out of a swarm that uses it. A node below
 * {@link ClusterState#EXTENDED_LEVEL} would leave its backends open, and its endpoints without multicast. A node below
 * {@link ClusterState#VERIFIED_LEVEL} cannot be verified, and would accept services and labels outside a token's scope.
 * A node below {@link ClusterState#ENCRYPTED_LEVEL} cannot read the mark of a plaintext network, and one below
 * {@link ClusterState#NAMES_LEVEL} cannot read the names that a token reserves.
 * All nodes count, because any of them may be given a task or attach an endpoint.
 */
public final class FeatureGate {
    private FeatureGate() {}

    /** Returns the rejection of a command that needs a feature which one of the nodes lacks. */
    public static Optional<Outcome> refusal(Collection<NodeEntry> nodes, Command command) {
        return switch (command) {
            case CreateService(var service)
            when service.hasRules() -> requireAll(nodes, "service " + service.name() + " has access rules");
            case UpdateService update
            when update.settings().containsKey(ServiceKeys.ALLOW_FROM) ->
                requireAll(nodes, "the updated service has access rules");
            case CreateNetwork(var network)
            when network.isPlaintext() ->
                requireAll(
                        nodes, ClusterState.ENCRYPTED_LEVEL, "network " + network.name() + " has the option plaintext");
            case CreateNetwork(var network)
            when network.hasMulticast() -> requireAll(nodes, "network " + network.name() + " has the option multicast");
            case CreateToken(var token)
            when !token.names().isEmpty() ->
                requireAll(nodes, ClusterState.NAMES_LEVEL, "token " + token.name() + " reserves names");
            case CreateToken _ ->
                requireAll(nodes, ClusterState.VERIFIED_LEVEL, "a scoped token needs verified identities");
            case RequireVerified _ ->
                requireAll(nodes, ClusterState.VERIFIED_LEVEL, "require-verified needs verified identities");
            default -> Optional.empty();
        };
    }

    private static Optional<Outcome> requireAll(Collection<NodeEntry> nodes, String feature) {
        return requireAll(nodes, ClusterState.EXTENDED_LEVEL, feature);
    }

    /** Returns the rejection of a feature if one of the nodes is below the format level that it needs. */
    static Optional<Outcome> requireAll(Collection<NodeEntry> nodes, int level, String feature) {
        String older = nodes.stream()
                .filter(node -> node.level() < level)
                .map(NodeEntry::describe)
                .collect(Collectors.joining(", "));
        return older.isEmpty()
                ? Optional.empty()
                : Optional.of(Outcome.rejected(
                        Reason.TOO_NEW, feature + ", which not all nodes support: upgrade or remove " + older));
    }

    /** Returns the rejection of a node that joins, or reports another version, without a feature that is in use. */
    static Optional<Outcome> refusal(StateData data, NodeEntry node) {
        return extendedFeature(data, node.level())
                .or(() -> verifiedFeature(data, node.level()))
                .or(() -> sharedHostPort(data, node.level()))
                .or(() -> plaintextNetwork(data, node.level()))
                .or(() -> Optional.of("the names that a token of this swarm reserves")
                        .filter(_ -> node.level() < ClusterState.NAMES_LEVEL && data.tokens.hasNames()))
                .map(feature -> Outcome.rejected(
                        Reason.TOO_NEW,
                        "node " + node.describe() + " runs a version that does not support " + feature
                                + ": upgrade it first"));
    }

    private static Optional<String> plaintextNetwork(StateData data, int level) {
        return data.networks.all().stream()
                .filter(network -> network.isPlaintext() && level < ClusterState.ENCRYPTED_LEVEL)
                .map(network -> "the option plaintext of network " + network.name())
                .findFirst();
    }

    /** An older node would open the port for one of the services, wherever their tasks are. */
    private static Optional<String> sharedHostPort(StateData data, int level) {
        if (level >= ClusterState.SHARED_PORTS_LEVEL) {
            return Optional.empty();
        }
        Collection<ServiceEntry> all = data.services.all();
        return all.stream()
                .filter(service -> all.stream().anyMatch(service::sharesHostPortWith))
                .map(service -> "the shared host-mode port of service " + service.name())
                .findFirst();
    }

    private static Optional<String> verifiedFeature(StateData data, int level) {
        if (level >= ClusterState.VERIFIED_LEVEL) {
            return Optional.empty();
        }
        return data.requiresVerified
                ? Optional.of("verified identities, which this swarm requires")
                : data.tokens.all().stream().findFirst().map(_ -> "the scoped tokens of this swarm");
    }

    private static Optional<String> extendedFeature(StateData data, int level) {
        if (level >= ClusterState.EXTENDED_LEVEL) {
            return Optional.empty();
        }
        return data.services.all().stream()
                .filter(ServiceEntry::hasRules)
                .map(service -> "the access rules of service " + service.name())
                .findFirst()
                .or(() -> data.networks.all().stream()
                        .filter(NetworkEntry::hasMulticast)
                        .map(network -> "multicast in network " + network.name())
                        .findFirst());
    }
}

package io.dunlin.cluster.state;

import java.util.Optional;

/** Decides which commands a node may commit. A command that is not listed here is for managers only. */
final class Permissions {
    private Permissions() {}

    /**
     * Returns whether a node may commit a command. A manager may change anything; a worker may change only its own
     * endpoints, tasks and membership.
     */
    static boolean allow(NodeEntry node, Command command) {
        return node.role() == Role.MANAGER || isOwn(node.id(), command);
    }

    static boolean isOwn(String node, Command command) {
        return switch (command) {
            case Command.Attach attach -> attach.node().equals(node);
            case Command.Detach detach -> detach.node().equals(node);
            case Command.SetLevel level -> level.node().equals(node);
            case Command.RemoveNode remove -> remove.node().equals(node);
            case Command.RemoveTemporaryNode remove -> remove.node().equals(node);
            case Command.ReportCapacity offer -> offer.node().equals(node);
            case Command.ReportTasks report -> report.node().equals(node);
            default -> false;
        };
    }

    /**
     * Returns the rejection of a command that the sender's scope, or another token's names, do not allow. This is part of
     * the state machine, because a leader that has just been elected may not know the scope yet when it validates the request.
     */
    static Optional<Outcome> checkScope(StateData data, Request request) {
        return data.tokens
                .ofNode(request.sender())
                .flatMap(token -> switch (request.command()) {
                    case Command.Attach attach ->
                        data.networks
                                .find(attach.network())
                                .flatMap(network -> token.scope().refusal(network.name()));
                    // Unlike a departure, each removal rotates all keys at once and is stored for good.
                    case Command.RemoveNode _ ->
                        Optional.of("a node with a scoped token cannot remove itself: it departs when it is closed");
                    default -> Optional.<String>empty();
                })
                .or(() -> request.command() instanceof Command.Attach attach
                        ? nameRefusal(data, attach)
                        : Optional.empty())
                .map(reason -> Outcome.rejected(Outcome.Reason.NOT_ALLOWED, reason));
    }

    /** The swarm names the endpoints of its tasks and of the routing mesh, so no token can reserve those. */
    private static Optional<String> nameRefusal(StateData data, Command.Attach attach) {
        return data.networks
                .find(attach.network())
                .flatMap(network ->
                        data.tokens.nameRefusal(data.tokens.ofNode(attach.node()), network.name(), attach.endpoint()))
                .filter(_ -> !data.isTaskEndpoint(attach) && !isIngress(data, attach));
    }

    private static boolean isIngress(StateData data, Command.Attach attach) {
        return !data.onlyAttaches(attach.node())
                && data.nodes
                        .find(attach.node())
                        .filter(node -> node.ingressEndpoint().equals(attach.endpoint()))
                        .isPresent();
    }

    /**
     * Returns why a node cannot move to a token. The managers do not know which services and labels its endpoints have, so the
     * new token must allow all that the old one does.
     */
    static Optional<Outcome> checkMove(StateData data, String node, String id) {
        TokenEntry old = data.tokens.ofNode(node).orElse(null);
        if (old == null) {
            return Optional.of(
                    Outcome.rejected(Outcome.Reason.NOT_ALLOWED, "this node has not joined with a scoped token"));
        }
        return data.tokens.refusalOfMove(id, node).or(() -> {
            TokenEntry next = data.tokens.find(id).orElseThrow();
            return next.scope()
                    .missing(old.scope())
                    .or(() -> missingName(data, node, next))
                    // The names would be free for all once the old token is removed.
                    .or(() -> old.names().all().stream()
                            .filter(_ -> next.names().isEmpty())
                            .map("--name "::concat)
                            .findFirst())
                    .map(option -> Outcome.rejected(
                            Outcome.Reason.NOT_ALLOWED,
                            "token " + next.name() + " cannot replace token " + old.name()
                                    + ", because it was created without " + option));
        });
    }

    private static Optional<String> missingName(StateData data, String node, TokenEntry next) {
        return data.networks.all().stream()
                .flatMap(network -> data.networks.endpoints(network.id(), node).stream()
                        .filter(endpoint -> data.tokens
                                .nameRefusal(Optional.of(next), network.name(), endpoint.name())
                                .isPresent()))
                .map(endpoint -> "--name " + endpoint.name())
                .findFirst();
    }

    static Outcome notAManager() {
        return Outcome.rejected(
                Outcome.Reason.NOT_ALLOWED,
                "this node is not a swarm manager: a worker can change only its own endpoints, tasks and membership");
    }
}

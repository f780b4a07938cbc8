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
     * Returns the rejection of a command that the sender's scope does not allow. This is part of the state machine, because
     * a leader that has just been elected may not know the scope yet when it validates the request.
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
                .map(reason -> Outcome.rejected(Outcome.Reason.NOT_ALLOWED, reason));
    }

    static Outcome notAManager() {
        return Outcome.rejected(
                Outcome.Reason.NOT_ALLOWED,
                "this node is not a swarm manager: a worker can change only its own endpoints, tasks and membership");
    }
}

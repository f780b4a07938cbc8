package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.FeatureGate;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.SharedHostPorts;
import java.io.IOException;
import java.util.Optional;

/** Proposes commands to the managers, and converts their rejections to exceptions. */
final class Commits {
    private Commits() {}

    /**
     * Validates a command and commits it. If the command requires a newer state format version, the swarm is upgraded
     * to that version first.
     *
     * @throws IllegalArgumentException if {@link CommandValidator} rejects the command; nothing has been appended to
     *     the Raft log in that case
     * @throws IllegalStateException if the managers rejected the command
     */
    static void commit(ClusterStore manager, Command command) throws IOException {
        requireAccepted(propose(manager, command));
    }

    /** Works like {@link #commit}, but returns a rejection of the command instead of throwing. */
    static Outcome propose(ClusterStore manager, Command command) throws IOException {
        validate(manager, command);
        // The state machine checks this too, but by then the level would have been raised for nothing.
        Optional<Outcome> unsupported = manager.read(
                state -> FeatureGate.refusal(state.nodes(), command).or(() -> SharedHostPorts.refusal(state, command)));
        if (unsupported.isPresent()) {
            return unsupported.get();
        }
        int portsLevel = manager.read(state -> SharedHostPorts.minLevel(state, command));
        requireAccepted(manager.raiseLevel(Math.max(command.minLevel(), portsLevel)));
        return manager.change(command);
    }

    static void validate(ClusterStore manager, Command command) throws IOException {
        Optional<String> violation = manager.read(state -> CommandValidator.violation(state, command))
                .or(() -> CommandValidator.unreadable(command));
        if (violation.isPresent()) {
            throw new IllegalArgumentException(violation.get());
        }
    }

    /**
     * Raises the swarm to the extended format level if all its nodes support it, and returns whether it is at that level.
     */
    static boolean tryExtend(ClusterStore manager) throws IOException {
        if (manager.read(state -> !state.isExtended()
                && state.nodes().stream().allMatch(node -> node.level() >= ClusterState.EXTENDED_LEVEL))) {
            // A rejection means that a manager of an earlier version has just joined.
            var _ = manager.raiseLevel(ClusterState.EXTENDED_LEVEL);
        }
        return manager.read(ClusterState::isExtended);
    }

    /** Throws a {@link io.dunlin.swarm.SwarmException} with the managers' reason if they rejected a command. */
    static void requireAccepted(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected refused) {
            throw Rejections.of(refused);
        }
    }
}

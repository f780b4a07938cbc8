package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterStore;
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
     * Validates a command and commits it.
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
        Optional<String> violation = manager.read(state -> CommandValidator.violation(state, command))
                .or(() -> CommandValidator.unreadable(command));
        if (violation.isPresent()) {
            throw new IllegalArgumentException(violation.get());
        }
        // The state machine would name only the missing format level, and not the nodes that lack it.
        Optional<Outcome> unsupported = manager.read(
                state -> FeatureGate.refusal(state.nodes(), command).or(() -> SharedHostPorts.refusal(state, command)));
        return unsupported.isPresent() ? unsupported.get() : manager.change(command);
    }

    /** Throws a {@link io.dunlin.swarm.SwarmException} with the managers' reason if they rejected a command. */
    static void requireAccepted(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected refused) {
            throw Rejections.of(refused);
        }
    }
}

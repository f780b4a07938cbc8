package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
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
        Optional<String> violation = manager.read(state -> CommandValidator.violation(state, command))
                .or(() -> CommandValidator.unreadable(command));
        if (violation.isPresent()) {
            throw new IllegalArgumentException(violation.get());
        }
        requireAccepted(manager.raiseLevel(command.minLevel()));
        return manager.change(command);
    }

    /** Throws an {@link IllegalStateException} with the managers' reason if they rejected a command. */
    static void requireAccepted(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected refused) {
            throw new IllegalStateException(refused.message());
        }
    }
}

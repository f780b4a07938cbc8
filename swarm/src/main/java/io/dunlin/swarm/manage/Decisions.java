package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.Agreement;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import java.io.IOException;
import java.util.Optional;

/** Proposes commands to the managers, and converts their rejections to exceptions. */
final class Decisions {
    private Decisions() {}

    /**
     * Validates a command and commits it. If the command needs a higher format level, the swarm's level is raised
     * first.
     *
     * @throws IllegalArgumentException if the command breaks a rule of {@link Proposals}; nothing has entered the Raft
     *     log in that case
     * @throws IllegalStateException if the managers rejected the command
     */
    static void make(Agreement manager, Command command) throws IOException {
        Optional<String> violation =
                manager.read(state -> Proposals.violation(state, command)).or(() -> Proposals.unreadable(command));
        if (violation.isPresent()) {
            throw new IllegalArgumentException(violation.get());
        }
        int level = command.leastLevel();
        if (manager.read(ClusterState::level) < level) {
            require(manager.change(new Command.RaiseLevel(level)));
        }
        require(manager.change(command));
    }

    /** Throws an {@link IllegalStateException} with the managers' reason if they rejected a command. */
    static void require(Outcome outcome) {
        if (outcome instanceof Outcome.Refused refused) {
            throw new IllegalStateException(refused.text());
        }
    }
}

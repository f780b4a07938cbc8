package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.Agreement;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import java.io.IOException;
import java.util.Optional;

/** Proposes changes to the managers, and turns their refusals into exceptions. */
final class Decisions {
    private Decisions() {}

    /**
     * Validates a command and commits it. If it needs a later format level, the swarm is raised to that first.
     *
     * @throws IllegalArgumentException if it breaks a rule of {@link Proposals}; nothing has entered the log then
     * @throws IllegalStateException if the managers refused it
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

    /** @throws IllegalStateException if it was refused, and why */
    static void require(Outcome outcome) {
        if (outcome instanceof Outcome.Refused refused) {
            throw new IllegalStateException(refused.text());
        }
    }
}

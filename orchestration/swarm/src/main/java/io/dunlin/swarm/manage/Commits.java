package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.FeatureGate;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.SharedHostPorts;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;

/**
 * Proposes commands to the managers, and converts their rejections to exceptions. When a commit returns, this manager's
 * replica has the change. A command that is derived from an object's state must be conditional on that state, and go
 * through {@link #update}, or it would undo concurrent changes.
 */
final class Commits {
    /** An attempt fails only if another change has succeeded, so this many concurrent updates all take effect. */
    private static final int MAX_ATTEMPTS = 40;

    /** Reads an object, and returns a command that is rejected as stale if the object has changed since. */
    interface Attempt {
        Command next() throws IOException;
    }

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
        return unsupported.isPresent() ? unsupported.get() : manager.changeAndCatchUp(command);
    }

    /** Commits a conditional command, and starts again for as long as other changes come first. */
    static void update(ClusterStore manager, Attempt attempt) throws IOException {
        Outcome outcome = propose(manager, attempt.next());
        for (int attempts = 1; isStale(outcome) && attempts < MAX_ATTEMPTS; attempts++) {
            outcome = propose(manager, attempt.next());
        }
        requireAccepted(outcome);
    }

    private static boolean isStale(Outcome outcome) {
        return outcome instanceof Outcome.Rejected rejected && rejected.reason() == Outcome.Reason.STALE;
    }

    /**
     * Reads an object after a commit. It may have further changes.
     *
     * @param object the object's kind and name, for the error message
     */
    static <T> T readBack(ClusterStore manager, String object, Function<ClusterState, Optional<T>> query)
            throws IOException {
        return manager.read(query)
                .orElseThrow(() -> Rejections.notFound(
                        "the change was committed, but another request has since removed " + object));
    }

    /** Throws a {@link io.dunlin.swarm.SwarmException} with the managers' reason if they rejected a command. */
    static void requireAccepted(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected refused) {
            throw Rejections.of(refused);
        }
    }
}

package io.dunlin.swarm.tasks.supervisor;

import java.util.OptionalInt;

/** How one attempt to run a task has ended. */
sealed interface RunResult {
    /** Returns the exit code if the task has exited on its own. */
    default OptionalInt exitCode() {
        return this instanceof Exited(int code) ? OptionalInt.of(code) : OptionalInt.empty();
    }

    /** The task has exited on its own. */
    record Exited(int code) implements RunResult {}

    /** The task has failed without an exit code: it is unhealthy, or has disappeared. */
    record Failed(String reason) implements RunResult {}

    record NotStarted(String reason) implements RunResult {}

    /** The node cannot start or find the task at the moment, which does not count as a failure of the task. */
    record Postponed(String reason) implements RunResult {}

    record Stopped() implements RunResult {}
}

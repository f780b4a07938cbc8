package io.dunlin.swarm.tasks;

import io.dunlin.cluster.manager.Host;
import io.dunlin.common.threads.Loop;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What a {@code TaskAgent} needs from its surroundings. The agent gets every thread from the host's supervisor, and every
 * timed wait uses the host's sleep function, so that a simulation can run it deterministically on virtual time.
 *
 * @param hostname the host's name; if empty, the node's name is reported instead
 * @param attachments creates the network attachments of a task
 * @param log receives log messages
 * @param startsTasks false if the node's tasks have been stopped, so that none may start
 */
public record AgentEnvironment(
        Host host,

        String hostname,
        Function<Assignment, TaskAttachments> attachments,
        Consumer<String> log,
        boolean startsTasks) {
    /** Returns a loop that has not been started, and that restarts after a failure. */
    public Loop newLoop(String name, Loop.Step step) {
        return host.supervisor().loop(name, Loop.OnFailure.RESTART, step);
    }

    /** Returns the time on the monotonic clock, in nanoseconds. */
    public long now() {
        return host.nanoClock().getAsLong();
    }
}

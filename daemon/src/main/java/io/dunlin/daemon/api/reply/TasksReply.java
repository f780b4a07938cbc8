package io.dunlin.daemon.api.reply;

import java.util.List;

/**
 * The tasks of a service, as they travel.
 *
 * @param waitsFor why there are not as many as wanted; empty: there are, or managers know of no reason
 */
public record TasksReply(List<Task> tasks, String waitsFor) {
    public TasksReply {
        tasks = List.copyOf(tasks);
    }

    /**
     * A task.
     *
     * @param name such as web.1
     * @param runs an image or a program, with its arguments
     * @param state assigned, starting, running, failed, complete or ending
     * @param sinceMillis when it came into that state, in milliseconds since 1970
     * @param why it does not run; empty: there is nothing to say
     */
    public record Task(
            String id,
            String name,
            String service,
            String node,
            String runs,
            String state,
            long sinceMillis,
            String why) {}
}

package io.dunlin.daemon.api.reply;

import java.util.List;

/**
 * The tasks of a service.
 *
 * @param waitsFor the reason why there are fewer tasks than desired, or empty if the managers report no reason
 */
public record TasksReply(List<Task> tasks, String waitsFor) {
    public TasksReply {
        tasks = List.copyOf(tasks);
    }

    /**
     * A task.
     *
     * @param name the task's name, such as {@code web.1}
     * @param runs the image or program, followed by its arguments
     * @param state {@code assigned}, {@code starting}, {@code running}, {@code failed}, {@code complete} or
     *     {@code ending}
     * @param sinceMillis the time at which the task entered its state, in milliseconds since the epoch
     * @param why the reason why the task is not running, or empty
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

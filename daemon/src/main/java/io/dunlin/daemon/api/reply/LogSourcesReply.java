package io.dunlin.daemon.api.reply;

import java.util.List;

/**
 * The tasks whose logs a client has asked for, ordered by slot and then oldest first.
 *
 * @param service the ID of the tasks' service
 * @param singleTask whether the request named a task rather than a service
 */
public record LogSourcesReply(String service, boolean singleTask, List<Source> tasks) {
    /**
     * A task that may have a log.
     *
     * @param name the task's name, such as {@code web.1}
     * @param finished whether the task is in the service's history, so that its log is complete
     * @param nodeUp whether the other nodes consider the task's node alive
     */
    public record Source(String id, String name, String node, boolean finished, boolean nodeUp) {}
}

package io.dunlin.daemon.api.reply;

import java.util.List;

/** The log output of a service's tasks. */
public record OutputReply(List<Output> tasks) {
    /**
     * The log output of one task.
     *
     * @param name the task's name, such as {@code web.1}
     * @param position an opaque cursor that marks the end of {@code text}; pass it in a later request to continue
     *     reading from there
     */
    public record Output(String id, String name, String node, String text, String position) {}
}

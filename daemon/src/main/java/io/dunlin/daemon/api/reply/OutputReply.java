package io.dunlin.daemon.api.reply;

import java.util.List;

/** The output of a service's tasks. */
public record OutputReply(List<Output> tasks) {
    public OutputReply {
        tasks = List.copyOf(tasks);
    }

    /**
     * The output of one task.
     *
     * @param name the task's name, such as {@code web.1}
     * @param position an opaque position after the text; a later request that passes it receives the output that
     *     follows
     */
    public record Output(String id, String name, String node, String text, String position) {}
}

package io.dunlin.daemon.api.reply;

import java.util.List;

/** What the tasks of a service have printed, as it travels. */
public record OutputReply(List<Output> tasks) {
    public OutputReply {
        tasks = List.copyOf(tasks);
    }

    /**
     * What one task has printed.
     *
     * @param name such as web.1
     * @param position behind the text: given back it brings what follows
     */
    public record Output(String id, String name, String node, String text, String position) {}
}

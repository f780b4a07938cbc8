package io.dunlin.daemon.api.reply;

import java.util.ArrayList;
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

    /**
     * A line for each, with a head.
     *
     * @param nowMillis the time, in milliseconds since 1970
     */
    public List<String> lines(long nowMillis) {
        var columns = new Columns("ID", "NAME", "RUNS", "NODE", "STATE", "WHY");
        for (Task task : tasks) {
            columns.row(
                    task.id(),
                    task.name(),
                    task.runs(),
                    task.node(),
                    task.state() + " " + ago(nowMillis - task.sinceMillis()),
                    task.why());
        }
        var lines = new ArrayList<>(columns.lines());
        if (!waitsFor.isEmpty()) {
            lines.add(waitsFor);
        }
        return lines;
    }

    private static String ago(long millis) {
        long seconds = Math.max(0, millis / 1000);
        if (seconds < 60) {
            return seconds + " s ago";
        }
        long minutes = seconds / 60;
        return minutes < 120
                ? minutes + " min ago"
                : minutes < 48 * 60 ? minutes / 60 + " h ago" : minutes / 1440 + " days ago";
    }
}

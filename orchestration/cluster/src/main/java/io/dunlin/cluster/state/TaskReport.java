package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;

/**
 * A node's status report for one task.
 *
 * @param task the task's ID
 * @param text the human-readable status message, such as the reason for a failure
 */
public record TaskReport(String task, TaskPhase phase, String text, TaskDetails details) {
    public TaskReport(String task, TaskPhase phase, String text) {
        this(task, phase, text, TaskDetails.NONE);
    }

    TaskReport details(TaskDetails other) {
        return new TaskReport(task, phase, text, other);
    }

    static void write(ByteWriter out, TaskReport report) {
        out.string(report.task).constant(report.phase).string(report.text);
    }

    static TaskReport read(ByteReader in) {
        return new TaskReport(in.string(), in.constant(TaskPhase.class), in.string());
    }
}

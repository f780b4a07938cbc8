package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;

/**
 * A node's status report for one task.
 *
 * @param task the task's id
 * @param text the human-readable status message, such as the reason for a failure
 */
public record TaskReport(String task, TaskPhase phase, String text) {
    static void write(ByteWriter out, TaskReport report) {
        out.text(report.task).constant(report.phase).text(report.text);
    }

    static TaskReport read(ByteReader in) {
        return new TaskReport(in.text(), in.constant(TaskPhase.class), in.text());
    }
}

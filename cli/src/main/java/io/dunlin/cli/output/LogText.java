package io.dunlin.cli.output;

import io.dunlin.common.log.PrintableText;
import io.dunlin.daemon.api.reply.LogPageReply.Line;
import io.dunlin.daemon.api.reply.LogSourcesReply.Source;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Formats the lines of {@code service logs}. The text of a line is passed without its line break.
 *
 * @param isRaw whether to omit the task's name, and to keep the control characters that a task has written
 */
public record LogText(boolean hasTimestamps, boolean isRaw) {
    /** Stands for a time that was not recorded, and keeps the columns aligned. */
    private static final String NO_TIME = "-".repeat("2026-03-01T12:00:00.000000000Z".length());

    public String format(Source task, Line line) {
        String time = !hasTimestamps ? "" : (line.time().isEmpty() ? NO_TIME : line.time()) + " ";
        if (isRaw) {
            return time + line.text();
        }
        String text = line.text().endsWith("\r")
                ? line.text().substring(0, line.text().length() - 1)
                : line.text();
        return PrintableText.of(time + task.name() + "@" + task.node() + " | " + text);
    }

    /** Returns the object that {@code --format json} prints for a line. */
    public static Map<String, String> object(Source task, Line line) {
        var fields = new LinkedHashMap<String, String>();
        fields.put("time", line.time());
        fields.put("id", task.id());
        fields.put("name", task.name());
        fields.put("node", task.node());
        fields.put("stream", line.stream());
        fields.put("text", line.text());
        return fields;
    }
}

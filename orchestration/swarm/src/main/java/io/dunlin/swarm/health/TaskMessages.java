package io.dunlin.swarm.health;

import io.dunlin.cluster.state.TaskEntry;
import java.util.regex.Pattern;

/** Quotes the messages of tasks in logs and on the web page, which more people can read than a service's settings. */
public final class TaskMessages {
    private static final int MAX_LENGTH = 300;
    private static final Pattern HEALTH_OUTPUT =
            Pattern.compile("(unhealthy|health check to pass): .*", Pattern.DOTALL);

    private TaskMessages() {}

    /** Shortens a message, and removes the output of a health command, which can quote the task's variables. */
    public static String summarize(String full) {
        String message = HEALTH_OUTPUT.matcher(full).replaceFirst("$1");
        return message.length() <= MAX_LENGTH ? message : message.substring(0, MAX_LENGTH) + "…";
    }

    /** Returns why a task has last failed. A node of 0.8.0 clears the message when it restarts the task. */
    public static String causeOfFailure(TaskEntry task) {
        if (task.text().isEmpty() && task.details().exitCode().isPresent()) {
            return "exit code " + task.details().exitCode().getAsInt();
        }
        return task.text().isEmpty() ? "its node has reported no cause" : summarize(task.text());
    }
}

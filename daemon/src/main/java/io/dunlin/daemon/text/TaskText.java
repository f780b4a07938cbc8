package io.dunlin.daemon.text;

import io.dunlin.daemon.api.reply.ServiceTasks;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.spec.Durations;
import io.dunlin.swarm.spec.ImageReferences;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats a service's tasks and their settings. */
public final class TaskText {
    private static final ServiceTasks.Policy DEFAULT_POLICY = ServiceTasks.Policy.of(UpdatePolicy.DEFAULT);

    private record Row(TasksReply.Task task, boolean isHistory) {}

    private TaskText() {}

    /**
     * Returns the table that {@code service ps} prints, given the current time in milliseconds since the epoch. As in
     * Docker, the finished tasks of a slot follow its current task, marked with {@code \_}.
     */
    public static List<String> table(TasksReply reply, long nowMillis) {
        List<Row> rows = Stream.concat(
                        reply.tasks().stream().map(task -> new Row(task, false)),
                        reply.history().stream().map(task -> new Row(task, true)))
                .sorted(Comparator.comparingInt((Row row) -> row.task().slot())
                        .thenComparing(row -> row.task().name()))
                .toList();
        var table = new Table("ID", "NAME", "COMMAND", "NODE", "STATE", "HEALTH", "ERROR");
        String previous = "";
        for (Row row : rows) {
            TasksReply.Task task = row.task();
            table.row(
                    task.id(),
                    (row.isHistory() && task.name().equals(previous) ? " \\_ " : "") + task.name(),
                    ImageReferences.abbreviate(task.runs()),
                    task.node(),
                    state(task, nowMillis),
                    row.isHistory() || task.nodeDown() ? "" : task.health(),
                    error(task));
            previous = task.name();
        }
        var lines = new ArrayList<>(table.lines(""));
        if (!reply.waitsFor().isEmpty()) {
            lines.add(reply.waitsFor());
        }
        return lines;
    }

    private static String state(TasksReply.Task task, long nowMillis) {
        if (task.nodeDown()) {
            return "unknown (node is down)";
        }
        return (task.hasFailedForGood() ? "failed" : task.state()) + " " + ago(nowMillis - task.sinceMillis());
    }

    private static String error(TasksReply.Task task) {
        String count = task.failures() + (task.failures() == 1 ? " failure" : " failures");
        if (task.why().isEmpty()) {
            return task.failures() == 0 ? "" : count;
        }
        return task.failures() > 1 ? task.why() + " (" + count + ")" : task.why();
    }

    public static String ago(long millis) {
        Duration age = Duration.ofMillis(Math.max(0, millis));
        if (age.toSeconds() < 60) {
            return age.toSeconds() + " s ago";
        }
        if (age.toMinutes() < 120) {
            return age.toMinutes() + " min ago";
        }
        return age.toHours() < 48 ? age.toHours() + " h ago" : age.toDays() + " days ago";
    }

    /** Returns the lines of {@code service inspect} for the settings that differ from their defaults. */
    static List<String> settings(ServiceTasks tasks) {
        var lines = new ArrayList<String>();
        if (!tasks.mode().equals(Replicas.Mode.REPLICATED.text())) {
            lines.add("mode: " + tasks.mode()
                    + (tasks.runsToCompletion()
                            ? ", " + tasks.completed() + " of " + tasks.desired() + " completed"
                            : ""));
        }
        tasks.secrets().forEach(secret -> lines.add("secret: " + secret));
        if (!tasks.variables().isEmpty()) {
            lines.add("variables: " + String.join(", ", tasks.variables()));
        }
        tasks.constraints().forEach(constraint -> lines.add("constraint: " + constraint));
        tasks.settings().forEach((name, values) -> {
            if (!name.equals(TaskOption.NETWORK.name())) { // Networks are listed with their virtual IPs.
                values.forEach(value -> lines.add(name + ": " + value));
            }
        });
        if (!DEFAULT_POLICY.equals(tasks.updatePolicy())) {
            addPolicy(lines, "update policy", tasks.updatePolicy());
        }
        addPolicy(lines, "rollback policy", tasks.rollbackPolicy());
        ServiceTasks.Update update = tasks.update();
        if (update != null) {
            lines.add("update: " + update.state().replace('_', ' ') + ", started "
                    + Instant.parse(update.started()).truncatedTo(ChronoUnit.SECONDS)
                    + (update.message().isEmpty() ? "" : ": " + update.message()));
        }
        return lines;
    }

    private static void addPolicy(List<String> lines, String title, ServiceTasks.@Nullable Policy policy) {
        if (policy != null) {
            lines.add(title + ": parallelism " + policy.parallelism() + ", delay " + duration(policy.delayMillis())
                    + ", " + policy.order() + ", monitor " + duration(policy.monitorMillis()) + ", max failure ratio "
                    + policy.maxFailureRatio() + ", on failure " + policy.failureAction());
        }
    }

    /** A stored update delay may have any length. */
    private static String duration(long millis) {
        return millis > Durations.MAX.toMillis() ? millis + "ms" : Durations.format(Duration.ofMillis(millis));
    }
}

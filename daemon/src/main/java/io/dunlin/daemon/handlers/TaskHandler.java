package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.reply.OutputReply;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.api.request.ServiceRequests.GetTaskOutput;
import io.dunlin.daemon.api.request.ServiceRequests.ListTasks;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.TaskOutput;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;

/** Handles the requests about the tasks that a swarm runs for a service. */
record TaskHandler(Supplier<Swarm> swarm) {
    private static final int MAX_LINES = 10_000;

    /** The limit on the output of all tasks together. The reply is one line of JSON, of which a client reads at most 8 MiB. */
    private static final int MAX_OUTPUT_BYTES = 3 << 20;

    /** Leaves space for an error message, however many tasks there are. */
    private static final int MIN_LENGTH = 256;

    TasksReply list(ListTasks request) throws IOException {
        List<TasksReply.Task> tasks = swarm.get().tasks(request.network(), request.service()).stream()
                .map(TaskHandler::describe)
                .toList();
        return new TasksReply(
                tasks, swarm.get().service(request.network(), request.service()).waitsFor());
    }

    private static TasksReply.Task describe(SwarmTask task) {
        return new TasksReply.Task(
                task.id(),
                task.name(),
                task.service(),
                task.node(),
                String.join(" ", task.spec().command()),
                task.state().name().toLowerCase(Locale.ROOT),
                task.since().toEpochMilli(),
                task.why());
    }

    /** Collects the output of all tasks. If a task's node does not respond, the error takes the place of the output. */
    OutputReply output(GetTaskOutput request) throws IOException {
        int lines = Objects.requireNonNullElse(request.lines(), MAX_LINES);
        if (lines < 0 || lines > MAX_LINES) {
            throw new BadInput("invalid value " + lines + " for \"lines\": expected 0 to " + MAX_LINES);
        }
        List<SwarmTask> tasks = swarm.get().tasks(request.network(), request.service());
        return new OutputReply(tasks.parallelStream()
                .map(task -> fetch(
                        task, request.positions().getOrDefault(task.id(), ""), lines, MAX_OUTPUT_BYTES / tasks.size()))
                .toList());
    }

    private OutputReply.Output fetch(SwarmTask task, String position, int lines, int maxBytes) {
        TaskOutput output;
        try {
            output = swarm.get().output(task.id(), position, lines, maxBytes);
        } catch (IOException | IllegalStateException e) {
            output = new TaskOutput("(" + e.getMessage() + ")\n", position);
        }
        // The task's node was given the limit, but the manager's memory must not depend on that node honoring it.
        String text = output.text().substring(0, Math.min(output.text().length(), Math.max(maxBytes, MIN_LENGTH)));
        return new OutputReply.Output(task.id(), task.name(), task.node(), text, output.position());
    }
}

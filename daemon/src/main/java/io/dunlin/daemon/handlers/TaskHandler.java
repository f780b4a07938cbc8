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
import java.util.Objects;
import java.util.function.Supplier;

/** Handles the control API requests for the tasks of a swarm service. */
record TaskHandler(Supplier<Swarm> swarm) {
    private static final int MAX_LINES = 10_000;

    /**
     * The maximum combined log output of all tasks, in bytes. The reply is a single line of JSON, and clients accept at
     * most 8 MiB per line.
     */
    private static final int MAX_OUTPUT_BYTES = 3 << 20;

    /**
     * The minimum number of characters kept per task when log output is truncated. This leaves room for an error
     * message, regardless of the number of tasks.
     */
    private static final int MIN_LENGTH = 256;

    TasksReply list(ListTasks request) throws IOException {
        Swarm manager = swarm.get();
        return new TasksReply(
                manager.tasks(request.network(), request.service()).stream()
                        .map(TasksReply.Task::of)
                        .toList(),
                manager.service(request.network(), request.service()).waitsFor(),
                manager.taskHistory(request.network(), request.service()).stream()
                        .map(TasksReply.Task::ofFinished)
                        .toList());
    }

    /**
     * Collects the log output of all tasks. If a task's node does not respond, an error message is returned instead of
     * that task's output.
     */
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
        // Enforce the size limit here as well, so that a node that ignores the limit cannot exhaust the manager's
        // memory.
        String text = output.text().substring(0, Math.min(output.text().length(), Math.max(maxBytes, MIN_LENGTH)));
        return new OutputReply.Output(task.id(), task.name(), task.node(), text, output.position());
    }
}

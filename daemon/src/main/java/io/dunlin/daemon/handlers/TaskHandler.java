package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.api.request.ServiceRequests.ListTasks;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmMember;
import java.io.IOException;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Handles the control API requests for the tasks of a swarm service. */
record TaskHandler(Supplier<Swarm> swarm) {
    TasksReply list(ListTasks request) throws IOException {
        Swarm manager = swarm.get();
        Set<String> down = manager.members().stream()
                .filter(node -> !node.isUp())
                .map(SwarmMember::id)
                .collect(Collectors.toSet());
        return new TasksReply(
                manager.tasks(request.network(), request.service()).stream()
                        .map(task -> TasksReply.Task.of(task, down.contains(task.nodeId())))
                        .toList(),
                manager.service(request.network(), request.service()).waitsFor(),
                manager.taskHistory(request.network(), request.service()).stream()
                        .map(TasksReply.Task::ofFinished)
                        .toList());
    }
}

package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmTask;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** The tasks that the swarm runs for a service. */
record TasksRequest(Swarm swarm) implements Request {
    @Override
    public String name() {
        return "tasks";
    }

    @Override
    public String form() {
        return "{\"ask\":\"tasks\",\"service\":SERVICE}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(request, "ask", "network", "service");
        String network = fields.text("network");
        String service = fields.required("service");
        List<TasksReply.Task> tasks =
                swarm.tasks(network, service).stream().map(TasksRequest::one).toList();
        return Answer.of(new TasksReply(tasks, swarm.service(network, service).waitsFor()));
    }

    private static TasksReply.Task one(SwarmTask task) {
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
}

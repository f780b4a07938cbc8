package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.PublishedChange;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.TaskChange;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.util.Optional;

/** Changes what a service of the swarm runs, and which ports of all hosts lead to it. The answer is the service as it is then. */
record UpdateServiceRequest(Swarm swarm) implements Request {
    @Override
    public String name() {
        return "update-service";
    }

    @Override
    public String form() {
        return "{\"ask\":\"update-service\",\"service\":SERVICE,\"publishAdd\":[PUBLISHED:TARGET]}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(
                request,
                "ask",
                "network",
                "service",
                PublishedChange.ADD,
                PublishedChange.REMOVE,
                TaskChange.NAME,
                TaskChange.ROLLBACK);
        SwarmService service = swarm.service(fields.text("network"), fields.required("service"));
        PublishedChange ports = PublishedChange.of(fields);
        Optional<TaskChange.Tasks> tasks = tasks(service, TaskChange.of(request)); // refused before anything changes
        if (!ports.isNothing()) {
            service = swarm.publish(
                    service.network(), service.id(), ports.of(service.spec().name(), service.published()));
        }
        if (fields.yesOrNo(TaskChange.ROLLBACK)) {
            service = swarm.rollBack(service.network(), service.id());
        }
        if (tasks.isPresent()) {
            service = swarm.updateTasks(
                    service.network(),
                    service.id(),
                    tasks.get().spec(),
                    tasks.get().replicas());
        }
        return Answer.of(ServicesRequest.reply(service));
    }

    private static Optional<TaskChange.Tasks> tasks(SwarmService service, Optional<TaskChange> change) {
        if (change.isEmpty()) {
            return Optional.empty();
        }
        if (!service.error().isEmpty()) {
            throw new BadInput("service " + service.spec().name() + " cannot be updated: " + service.error());
        }
        TaskSpec before = service.tasks()
                .orElseThrow(() -> new BadInput("service " + service.spec().name()
                        + " has no tasks of the swarm: its backends were attached one by one"));
        TaskChange.Tasks after = change.get().change(new TaskChange.Tasks(before, service.replicas()));
        SwarmControl.checkUpdate(before, service.replicas(), after.spec(), after.replicas());
        return Optional.of(after);
    }
}

package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.PublishedChange;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.ServiceJson;
import io.dunlin.daemon.api.TaskChange;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Swarm;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Makes a service of the swarm: all nodes with endpoints in its network offer it. The answer is the service as it is then. */
record CreateServiceRequest(Swarm swarm) implements Request {
    @Override
    public String name() {
        return "create-service";
    }

    @Override
    public String form() {
        return "{\"ask\":\"create-service\",\"network\":NETWORK,\"service\":{\"name\":SERVICE}}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(request, "ask", "network", "service", "publish", TaskChange.NAME);
        ServiceSpec spec = ServiceJson.of(fields.object("service", "{\"name\":SERVICE}"));
        List<PublishedPort> published = PublishedChange.ports(fields, "publish");
        Optional<TaskChange.Tasks> tasks = TaskChange.of(request).map(TaskChange::create);
        return Answer.of(ServicesRequest.reply(
                tasks.isEmpty()
                        ? swarm.createService(fields.text("network"), spec, published)
                        : swarm.createService(
                                fields.text("network"),
                                spec,
                                published,
                                tasks.get().spec(),
                                tasks.get().replicas())));
    }
}

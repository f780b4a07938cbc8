package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.handlers.PortsHere;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceStatus;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.util.List;

/** The services of the swarm that this node knows, or one of them. */
record ServicesRequest(String name, Swarm swarm, PortsHere here) implements Request {
    static final String ALL = "services";
    static final String ONE = "inspect-service";

    @Override
    public String form() {
        return name.equals(ALL) ? "{\"ask\":\"services\"}" : "{\"ask\":\"inspect-service\",\"service\":SERVICE}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        if (name.equals(ALL)) {
            var _ = new RequestFields(request, "ask");
            return Answer.of(new ServicesReply(
                    swarm.services().stream().map(each -> one(each, here)).toList()));
        }
        var fields = new RequestFields(request, "ask", "network", "service");
        return Answer.of(new ServicesReply(
                List.of(one(swarm.service(fields.text("network"), fields.required("service")), here))));
    }

    /** As the managers have it. */
    static ServicesReply reply(SwarmService service) {
        return new ServicesReply(List.of(one(service, service.published())));
    }

    private static ServicesReply.Service one(SwarmService service, PortsHere here) {
        return one(service, here.of(service.network(), service.spec().name(), service.published()));
    }

    private static ServicesReply.Service one(SwarmService service, List<PublishedPort> published) {
        var status = new ServiceStatus(service.spec(), ServicesReply.SWARM, service.nodes(), service.backends());
        ServicesReply.Service plain = ServicesReply.Service.of(service.network(), status, published);
        return service.tasks().map(spec -> plain.tasks(tasks(service, spec))).orElse(plain);
    }

    private static ServicesReply.Tasks tasks(SwarmService service, TaskSpec spec) {
        Replicas replicas = service.replicas();
        return new ServicesReply.Tasks(
                spec.kind(),
                spec.command(),
                service.running(),
                replicas.isOnEveryNode() ? null : replicas.count(),
                replicas.constraints(),
                service.waitsFor(),
                spec.secrets().stream().map(TaskSecret::toString).toList());
    }
}

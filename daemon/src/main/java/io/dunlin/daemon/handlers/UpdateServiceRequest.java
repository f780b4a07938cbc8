package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.PublishedChange;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.TaskChange;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.NetworkReconciler;
import java.io.IOException;
import java.util.List;

/** Changes which ports of this host lead to a service. The answer is the service as it is then. */
record UpdateServiceRequest(NamedServices services, NetworkReconciler kept) implements Request {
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
        TaskChange.refuse(request);
        var fields =
                new RequestFields(request, "ask", "network", "service", PublishedChange.ADD, PublishedChange.REMOVE);
        OverlayNetwork network = services.network(fields);
        String name = network.spec().name();
        ServicesReply.Service found =
                services.reply(network, fields.required("service")).services().getFirst();
        ServiceSpec service =
                network.services().status(found.name()).orElseThrow().spec();
        List<PublishedPort> before = kept.wanted().published(name, service.name());
        List<PublishedPort> after = PublishedChange.of(fields).of(service.name(), before);
        try {
            PublishedPort.check(service, after);
        } catch (IllegalArgumentException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
        if (!after.equals(before)) {
            kept.ask(
                    wanted -> wanted.publish(name, service.name(), after),
                    wanted -> wanted.publish(name, service.name(), before));
        }
        return Answer.of(services.reply(network, service.name()));
    }
}

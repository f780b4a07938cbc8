package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.PublishedChange;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.ServiceJson;
import io.dunlin.daemon.api.TaskChange;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayService;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.NetworkReconciler;
import java.io.IOException;
import java.util.List;

/** Makes a service, or joins in telling of it. The answer is the service as it is then. */
record CreateServiceRequest(NamedServices services, NetworkReconciler kept) implements Request {
    @Override
    public String name() {
        return "create-service";
    }

    @Override
    public String form() {
        return "{\"ask\":\"create-service\",\"service\":{\"name\":SERVICE}}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        TaskChange.refuse(request);
        var fields = new RequestFields(request, "ask", "network", "service", "publish");
        OverlayNetwork network = services.network(fields);
        ServiceSpec spec = ServiceJson.of(fields.object("service", "{\"name\":SERVICE}"));
        List<PublishedPort> published = PublishedChange.ports(fields, "publish");
        String name = network.spec().name();
        boolean isKept = kept.wanted().network(name).isPresent() || !published.isEmpty();
        if (isKept) {
            var _ = kept.wanted().offer(name, spec, published); // refuses what does not fit, before anything is made
        }
        try {
            PublishedPort.check(spec, published);
            OverlayService made = network.service(spec);
            if (isKept) {
                kept.ask(wanted -> wanted.offer(name, spec, published), wanted -> wanted.withdraw(name, spec.name()));
            }
            return Answer.of(services.reply(network, made.name()));
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
    }
}

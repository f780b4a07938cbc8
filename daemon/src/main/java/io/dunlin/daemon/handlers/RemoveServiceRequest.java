package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayService;
import io.dunlin.node.reconcile.NetworkReconciler;

/** Has the node tell of a service no more. The answer is the service as it was. */
record RemoveServiceRequest(NamedServices services, NetworkReconciler kept) implements Request {
    @Override
    public String name() {
        return "remove-service";
    }

    @Override
    public String form() {
        return "{\"ask\":\"remove-service\",\"service\":SERVICE}";
    }

    @Override
    public Answer answer(JsonNode request) {
        var fields = new RequestFields(request, "ask", "network", "service");
        OverlayNetwork network = services.network(fields);
        String name = fields.required("service");
        ServicesReply before = services.reply(network, name);
        OverlayService own = network.services()
                .own(name)
                .orElseThrow(() -> new BadInput("service \"" + name + "\" is told by "
                        + before.services().getFirst().nodes() + ", not by node "
                        + services.node().name()
                        + ": remove it there"));
        own.close();
        if (kept.wanted().offers(network.spec().name(), name)) {
            var _ = kept.change(wanted -> wanted.withdraw(network.spec().name(), name));
        }
        return Answer.of(before);
    }
}

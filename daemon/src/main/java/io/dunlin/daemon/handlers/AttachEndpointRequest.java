package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.EndpointJson;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.reconcile.Participation;
import java.io.IOException;

/** Attaches an endpoint, now or as soon as its workload is there. The answer is the endpoint as it is then. */
public record AttachEndpointRequest(KeptReplies replies, Participation participation) implements Request {
    @Override
    public String name() {
        return "attach-endpoint";
    }

    @Override
    public String form() {
        return "{\"ask\":\"attach-endpoint\",\"endpoint\":{\"name\":NAME}}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(request, "ask", "network", "endpoint");
        JsonNode endpoint = fields.object("endpoint", "{\"name\":NAME}");
        EndpointSpec spec = EndpointJson.of(endpoint);
        Boolean gateway = EndpointJson.gateway(endpoint);
        String network = replies.network(fields);
        replies.kept()
                .ask(
                        wanted -> participation.joined(wanted, network).attach(network, spec, gateway),
                        wanted -> participation.left(wanted.detach(network, spec.name()), network));
        return Answer.of(replies.endpoints(network, spec.name()));
    }
}

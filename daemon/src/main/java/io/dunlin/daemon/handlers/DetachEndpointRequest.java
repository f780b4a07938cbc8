package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.node.reconcile.Participation;

/** Detaches an endpoint, whoever asked for it. The answer is the endpoint as it was. */
public record DetachEndpointRequest(KeptReplies replies, Participation participation) implements Request {
    @Override
    public String name() {
        return "detach-endpoint";
    }

    @Override
    public String form() {
        return "{\"ask\":\"detach-endpoint\",\"endpoint\":NAME}";
    }

    @Override
    public Answer answer(JsonNode request) {
        var fields = new RequestFields(request, "ask", "network", "endpoint");
        String network = replies.network(fields);
        String name = fields.required("endpoint");
        EndpointsReply before = replies.endpoints(network, name);
        var _ = replies.kept().change(wanted -> participation.left(wanted.detach(network, name), network));
        return Answer.of(before);
    }
}

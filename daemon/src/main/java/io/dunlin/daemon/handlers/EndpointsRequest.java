package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;

/** The endpoints of the node, or of one of its networks. */
record EndpointsRequest(KeptReplies replies) implements Request {
    @Override
    public String name() {
        return "endpoints";
    }

    @Override
    public String form() {
        return "{\"ask\":\"endpoints\"}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) {
        return Answer.of(replies.endpoints(new RequestFields(request, "ask", "network").text("network"), null));
    }
}

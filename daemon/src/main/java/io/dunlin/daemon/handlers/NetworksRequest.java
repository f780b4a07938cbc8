package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;

/** All networks that the node takes part in. */
record NetworksRequest(KeptReplies replies) implements Request {
    @Override
    public String name() {
        return "networks";
    }

    @Override
    public String form() {
        return "{\"ask\":\"networks\"}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) {
        var _ = new RequestFields(request, "ask");
        return Answer.of(replies.networks(null));
    }
}

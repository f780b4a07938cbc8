package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;

/** The host's place in its swarm. */
record SwarmRequest(SwarmHost host) implements Request {
    @Override
    public String name() {
        return "swarm";
    }

    @Override
    public String form() {
        return "{\"ask\":\"swarm\"}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) {
        var _ = new RequestFields(request, "ask");
        return Answer.of(SwarmRequests.reply(host, null));
    }
}

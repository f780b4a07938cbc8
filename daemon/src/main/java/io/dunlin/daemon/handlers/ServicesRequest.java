package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;

/** All services that the node knows. */
record ServicesRequest(NamedServices services) implements Request {
    @Override
    public String name() {
        return "services";
    }

    @Override
    public String form() {
        return "{\"ask\":\"services\"}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) {
        return Answer.of(services.all());
    }
}

package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;

/** Answers requests about swarms on a host that is in none, and says so. */
record OutsideRequest(String name, boolean isQuestion, SwarmHost host) implements Request {
    OutsideRequest(String name, SwarmHost host) {
        this(name, true, host);
    }

    @Override
    public String form() {
        return "{\"ask\":\"" + name + "\"}";
    }

    @Override
    public Answer answer(JsonNode request) {
        return Answer.of(SwarmRequests.reply(host, null)); // refused, unless the host has just come into one
    }
}

package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.reply.StatsReply;
import io.dunlin.node.OverlayNode;

/** What the node has counted. */
record StatsRequest(OverlayNode node) implements Request {
    @Override
    public String name() {
        return "stats";
    }

    @Override
    public String form() {
        return "{\"ask\":\"stats\"}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) {
        return Answer.of(StatsReply.of(node));
    }
}

package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.reply.PoolsReply;
import io.dunlin.node.OverlayNode;

/** How full pools and networks are. */
record PoolsRequest(OverlayNode node) implements Request {
    @Override
    public String name() {
        return "pools";
    }

    @Override
    public String form() {
        return "{\"ask\":\"pools\"}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) {
        return Answer.of(PoolsReply.of(node.pools()));
    }
}

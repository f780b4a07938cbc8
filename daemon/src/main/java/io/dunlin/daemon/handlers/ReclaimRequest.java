package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.OverlayNode;
import java.util.Map;

/** Frees the addresses of a node that will not be back. The answer counts the endpoints that had them. */
record ReclaimRequest(OverlayNode node) implements Request {
    @Override
    public String name() {
        return "reclaim";
    }

    @Override
    public String form() {
        return "{\"ask\":\"reclaim\",\"node\":NAME}";
    }

    @Override
    public Answer answer(JsonNode request) {
        try {
            return Answer.of(Map.of(
                    "endpoints", node.reclaimAddresses(request.path("node").asText())));
        } catch (IllegalStateException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
    }
}

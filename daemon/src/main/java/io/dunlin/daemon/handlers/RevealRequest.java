package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.OverlayNode;
import java.util.Map;

/** The security associations with their keys, as lines for Wireshark: only from a node that was started so that it may. */
record RevealRequest(OverlayNode node, boolean mayReveal) implements Request {
    @Override
    public String name() {
        return "reveal";
    }

    @Override
    public String form() {
        return "{\"ask\":\"reveal\"}";
    }

    @Override
    public Answer answer(JsonNode request) {
        if (!mayReveal) {
            throw new BadInput("node " + node.name() + " shows its keys to nobody: only one started with"
                    + " overlay-node run --unsafe-show-keys does");
        }
        return Answer.of(Map.of("lines", node.revealAssociations()));
    }
}

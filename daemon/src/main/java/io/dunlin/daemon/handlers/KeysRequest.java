package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.reply.KeysReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.OverlayNode;

/** Where the keys of encrypted networks stand. */
record KeysRequest(OverlayNode node) implements Request {
    @Override
    public String name() {
        return "keys";
    }

    @Override
    public String form() {
        return "{\"ask\":\"keys\"}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) {
        return Answer.of(status(node));
    }

    /** @throws BadInput the node has none that turn */
    static KeysReply status(OverlayNode node) {
        return node.keys()
                .map(KeysReply::of)
                .orElseThrow(() -> new BadInput("node " + node.name()
                        + " has no keys that turn: they are those of nodes that gossip with a keyFile"
                        + " (\"gossip\" in the node's file)"));
    }
}

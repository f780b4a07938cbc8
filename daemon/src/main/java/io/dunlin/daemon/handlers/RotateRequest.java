package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.reply.KeysReply;
import io.dunlin.node.OverlayNode;

/** Has the keys of encrypted networks turn. The answer says where they stood before. */
record RotateRequest(OverlayNode node) implements Request {
    @Override
    public String name() {
        return "rotate";
    }

    @Override
    public String form() {
        return "{\"ask\":\"rotate\"}";
    }

    @Override
    public Answer answer(JsonNode request) {
        KeysReply before = KeysRequest.status(node);
        node.rotateKeys();
        return Answer.of(before);
    }
}

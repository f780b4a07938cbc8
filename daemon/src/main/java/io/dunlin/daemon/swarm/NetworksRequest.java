package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.handlers.KeptReplies;
import java.io.IOException;

/** All networks of the swarm on a manager, and on a worker those that it takes part in. */
record NetworksRequest(SwarmControl control, KeptReplies replies) implements Request {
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
    public Answer answer(JsonNode request) throws IOException {
        String name = new RequestFields(request, "ask", "network").text("network");
        if (!control.isManager()) {
            return Answer.of(replies.networks(name));
        }
        return Answer.of(new NetworksReply(control.swarm().networks().stream()
                .filter(each -> name == null
                        || each.name().equalsIgnoreCase(name)
                        || each.id().equals(name))
                .map(Networks::one)
                .toList()));
    }
}

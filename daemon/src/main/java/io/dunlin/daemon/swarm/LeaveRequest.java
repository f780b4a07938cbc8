package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.SwarmReply;
import java.io.IOException;

/** Leaves the swarm. The answer describes the place that the host had there. */
record LeaveRequest(SwarmHost host) implements Request {
    @Override
    public String name() {
        return "swarm-leave";
    }

    @Override
    public String form() {
        return "{\"ask\":\"swarm-leave\"}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        boolean isForced = new RequestFields(request, "ask", "force").yesOrNo("force");
        SwarmReply before = SwarmRequests.reply(host, null);
        host.leave(isForced);
        return Answer.of(before);
    }
}

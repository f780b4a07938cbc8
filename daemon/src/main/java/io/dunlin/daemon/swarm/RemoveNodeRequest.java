package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.swarm.Swarm;
import java.io.IOException;

/** Removes a node from the swarm for good. The answer is the node as it was. */
record RemoveNodeRequest(Swarm swarm) implements Request {
    @Override
    public String name() {
        return "remove-node";
    }

    @Override
    public String form() {
        return "{\"ask\":\"remove-node\",\"node\":NODE}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(request, "ask", "node", "force");
        return Answer.of(NodesReply.of(swarm.remove(fields.required("node"), fields.yesOrNo("force"))));
    }
}

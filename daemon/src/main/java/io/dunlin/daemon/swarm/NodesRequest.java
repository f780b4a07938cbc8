package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.node.NodeHealth;
import io.dunlin.swarm.Swarm;
import java.io.IOException;

/** The nodes of the swarm, or one of them. */
record NodesRequest(Swarm swarm, NodeHealth health) implements Request {
    @Override
    public String name() {
        return "nodes";
    }

    @Override
    public String form() {
        return "{\"ask\":\"nodes\"}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        String node = new RequestFields(request, "ask", "node").text("node");
        return Answer.of(
                node == null
                        ? new NodesReply(
                                swarm.members().stream()
                                        .map(NodesReply.Node::of)
                                        .toList(),
                                health.problems())
                        : NodesReply.of(swarm.member(node)));
    }
}

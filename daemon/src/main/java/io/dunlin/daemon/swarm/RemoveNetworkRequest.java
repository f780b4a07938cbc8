package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.swarm.Swarm;
import java.io.IOException;

/** Removes a network of the swarm. The answer is the network as it was. */
record RemoveNetworkRequest(Swarm swarm) implements Request {
    @Override
    public String name() {
        return "remove-network";
    }

    @Override
    public String form() {
        return "{\"ask\":\"remove-network\",\"network\":NETWORK}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(request, "ask", "network", "force");
        return Answer.of(Networks.reply(swarm.removeNetwork(fields.required("network"), fields.yesOrNo("force"))));
    }
}

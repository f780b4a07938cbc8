package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.swarm.Swarm;
import java.io.IOException;

/** Makes a network of the swarm. The answer is the network as it is then. */
record CreateNetworkRequest(Swarm swarm) implements Request {
    @Override
    public String name() {
        return "create-network";
    }

    @Override
    public String form() {
        return "{\"ask\":\"create-network\",\"network\":{\"name\":NETWORK}}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(request, "ask", "network");
        return Answer.of(
                Networks.reply(swarm.createNetwork(Networks.spec(fields.object("network", "{\"name\":NETWORK}")))));
    }
}

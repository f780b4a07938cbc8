package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.NetworkJson;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.node.NetworkSpec;
import java.io.IOException;

/** Makes the node take part in a network. The answer is the network as it is then. */
record CreateNetworkRequest(KeptReplies replies) implements Request {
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
        JsonNode network = fields.object("network", "{\"name\":NETWORK}");
        NetworkSpec spec = NetworkJson.of(network);
        boolean hasGateway = NetworkJson.hasGateway(network);
        replies.kept().ask(wanted -> wanted.create(spec, hasGateway), wanted -> wanted.remove(spec.name()));
        return Answer.of(replies.networks(spec.name()));
    }
}

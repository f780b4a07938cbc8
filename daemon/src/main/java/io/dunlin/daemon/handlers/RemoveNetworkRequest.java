package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.NetworksReply;

/** Makes the node leave a network that has no endpoint here. The answer is the network as it was. */
record RemoveNetworkRequest(KeptReplies replies) implements Request {
    @Override
    public String name() {
        return "remove-network";
    }

    @Override
    public String form() {
        return "{\"ask\":\"remove-network\",\"network\":NETWORK}";
    }

    @Override
    public Answer answer(JsonNode request) {
        String name = new RequestFields(request, "ask", "network").required("network");
        NetworksReply before = replies.networks(name);
        var _ = replies.kept().change(wanted -> wanted.remove(name));
        return Answer.of(before);
    }
}

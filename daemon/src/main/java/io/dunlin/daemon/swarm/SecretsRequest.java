package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.SecretsReply;
import io.dunlin.swarm.Swarm;
import java.io.IOException;
import java.util.List;

/** Lists the secrets of the swarm, or one of them. */
record SecretsRequest(Swarm swarm) implements Request {
    @Override
    public String name() {
        return "secrets";
    }

    @Override
    public String form() {
        return "{\"ask\":\"secrets\"}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        String secret = new RequestFields(request, "ask", "secret").text("secret");
        return Answer.of(SecretsReply.of(secret == null ? swarm.secrets() : List.of(swarm.secret(secret))));
    }
}

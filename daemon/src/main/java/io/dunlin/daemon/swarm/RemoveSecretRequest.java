package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.SecretsReply;
import io.dunlin.swarm.Swarm;
import java.io.IOException;
import java.util.List;

/** Removes a secret. The answer is the secret as it was. */
record RemoveSecretRequest(Swarm swarm) implements Request {
    @Override
    public String name() {
        return "remove-secret";
    }

    @Override
    public String form() {
        return "{\"ask\":\"remove-secret\",\"secret\":SECRET}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        String secret = new RequestFields(request, "ask", "secret").required("secret");
        return Answer.of(SecretsReply.of(List.of(swarm.removeSecret(secret))));
    }
}

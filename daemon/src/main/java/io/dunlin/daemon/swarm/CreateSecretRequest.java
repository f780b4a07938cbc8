package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.SecretsReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.swarm.Swarm;
import java.io.IOException;
import java.util.Base64;
import java.util.List;

/** Has the swarm keep a secret. */
record CreateSecretRequest(Swarm swarm) implements Request {
    @Override
    public String name() {
        return "create-secret";
    }

    @Override
    public String form() {
        return "{\"ask\":\"create-secret\",\"secret\":NAME,\"data\":BASE64}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        String name = new RequestFields(request, "ask", "secret", "data").required("secret");
        return Answer.of(SecretsReply.of(List.of(swarm.createSecret(name, content(request.path("data"))))));
    }

    /** Unlike other refusals, this one does not repeat the value. */
    private static byte[] content(JsonNode data) {
        var refusal = new BadInput("\"data\": allowed is the secret's content as a text in Base64 (RFC 4648)");
        if (!data.isTextual()) {
            throw refusal;
        }
        try {
            return Base64.getDecoder().decode(data.textValue().replaceAll("\\s", ""));
        } catch (IllegalArgumentException _) {
            throw refusal;
        }
    }
}

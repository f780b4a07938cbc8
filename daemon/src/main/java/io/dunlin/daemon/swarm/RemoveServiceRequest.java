package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.swarm.Swarm;
import java.io.IOException;

/** Removes a service of the swarm. The answer is the service as it was. */
record RemoveServiceRequest(Swarm swarm) implements Request {
    @Override
    public String name() {
        return "remove-service";
    }

    @Override
    public String form() {
        return "{\"ask\":\"remove-service\",\"service\":SERVICE}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(request, "ask", "network", "service");
        return Answer.of(
                ServicesRequest.reply(swarm.removeService(fields.text("network"), fields.required("service"))));
    }
}

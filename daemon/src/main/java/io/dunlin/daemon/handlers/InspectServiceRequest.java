package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;

/** One service. */
record InspectServiceRequest(NamedServices services) implements Request {
    @Override
    public String name() {
        return "inspect-service";
    }

    @Override
    public String form() {
        return "{\"ask\":\"inspect-service\",\"service\":SERVICE}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) {
        var fields = new RequestFields(request, "ask", "network", "service");
        return Answer.of(services.reply(services.network(fields), fields.required("service")));
    }
}

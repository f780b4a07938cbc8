package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.swarm.SwarmRole;
import io.dunlin.swarm.assembly.Credentials;
import java.io.IOException;

/** What nodes join the swarm with; those of before may be made worthless first. */
record TokenRequest(SwarmHost host) implements Request {
    @Override
    public String name() {
        return "swarm-token";
    }

    @Override
    public String form() {
        return "{\"ask\":\"swarm-token\",\"role\":ROLE}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(request, "ask", "role", "rotate");
        SwarmRole role = switch (fields.required("role")) {
            case "worker" -> SwarmRole.WORKER;
            case "manager" -> SwarmRole.MANAGER;
            case String other -> throw new BadInput("\"role\" " + other + ": allowed are worker and manager");
        };
        Credentials credentials = host.credentials();
        return Answer.of(SwarmRequests.reply(
                host, fields.yesOrNo("rotate") ? credentials.rotateJoinToken(role) : credentials.joinToken(role)));
    }
}

package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.manager.Manager;
import io.dunlin.cluster.state.Role;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.errors.BadInput;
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
        Role role = switch (fields.required("role")) {
            case "worker" -> Role.WORKER;
            case "manager" -> Role.MANAGER;
            case String other -> throw new BadInput("\"role\" " + other + ": allowed are worker and manager");
        };
        Manager manager = host.requireMember().requireManager();
        JoinToken token = fields.yesOrNo("rotate") ? manager.turnToken(role) : manager.token(role);
        return Answer.of(host.reply(token.text()));
    }
}

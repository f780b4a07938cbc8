package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.cluster.manager.Manager;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.TrustReply;
import java.io.IOException;
import java.time.Duration;

/** The swarm's root, which may be replaced, and how long certificates hold. */
record TrustRequest(SwarmHost host) implements Request {
    @Override
    public String name() {
        return "swarm-ca";
    }

    @Override
    public String form() {
        return "{\"ask\":\"swarm-ca\"}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(request, "ask", "rotate", "certificateSeconds");
        Manager manager = host.requireMember().requireManager();
        Integer seconds = fields.whole("certificateSeconds");
        if (seconds != null) {
            manager.certificateLife(Duration.ofSeconds(seconds));
        }
        if (fields.yesOrNo("rotate")) {
            manager.replaceRoot();
        }
        return Answer.of(new TrustReply(
                manager.read(ClusterState::roots),
                manager.uncertified(),
                manager.read(ClusterState::certificateLife).toSeconds()));
    }
}

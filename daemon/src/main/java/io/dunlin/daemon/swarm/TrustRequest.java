package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.TrustReply;
import io.dunlin.swarm.assembly.Credentials;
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
        Credentials credentials = host.credentials();
        Integer seconds = fields.whole("certificateSeconds");
        if (seconds != null) {
            credentials.certificateLifetime(Duration.ofSeconds(seconds));
        }
        if (fields.yesOrNo("rotate")) {
            credentials.rotateRoot();
        }
        return Answer.of(new TrustReply(
                credentials.rootCertificates(),
                credentials.uncertified(),
                credentials.certificateLifetime().toSeconds()));
    }
}

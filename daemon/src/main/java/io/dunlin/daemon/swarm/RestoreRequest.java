package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.nio.file.Path;

/** Begins again with a swarm that a file has. The answer has the token that workers join with. */
record RestoreRequest(SwarmHost host) implements Request {
    @Override
    public String name() {
        return "swarm-restore";
    }

    @Override
    public String form() {
        return "{\"ask\":\"swarm-restore\",\"file\":PATH}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(request, "ask", "file", "advertise", "listen", "dataPath", "dataPathPort");
        host.restore(SwarmRequests.place(fields), Path.of(fields.required("file")));
        return Answer.of(SwarmRequests.reply(host, host.credentials().joinToken(SwarmRole.WORKER)));
    }
}

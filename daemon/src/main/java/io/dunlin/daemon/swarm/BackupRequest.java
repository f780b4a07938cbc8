package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import java.io.IOException;
import java.nio.file.Path;

/** Keeps all that the swarm is in a new file, which the node writes. */
record BackupRequest(SwarmHost host) implements Request {
    @Override
    public String name() {
        return "swarm-backup";
    }

    @Override
    public String form() {
        return "{\"ask\":\"swarm-backup\",\"file\":PATH}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        host.backup(Path.of(new RequestFields(request, "ask", "file").required("file")));
        return Answer.of(SwarmRequests.reply(host, null));
    }
}

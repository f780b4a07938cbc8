package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.config.TypedAddress;
import io.dunlin.daemon.errors.BadInput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** Joins a swarm with a token. On a node that is already a member, it only updates where the managers are. */
record JoinRequest(SwarmHost host) implements Request {
    @Override
    public String name() {
        return "swarm-join";
    }

    @Override
    public String form() {
        return "{\"ask\":\"swarm-join\",\"token\":TOKEN,\"managers\":[ADDRESS]}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(
                request, "ask", "token", "managers", "advertise", "listen", "dataPath", "dataPathPort");
        try {
            Optional<String> token = Optional.ofNullable(fields.text("token"));
            token.ifPresent(SwarmHost::checkToken);
            List<InetSocketAddress> managers = fields.texts("managers").stream()
                    .map(text -> TypedAddress.parse(text, SwarmPlace.PORT))
                    .map(at -> new InetSocketAddress(at.host(), at.port()))
                    .toList();
            if (managers.isEmpty()) {
                throw new BadInput("\"managers\" is missing: the address of one, like 192.168.99.100:2377");
            }
            if (host.isMember()) {
                host.findManagers(SwarmRequests.hasPlace(fields) ? SwarmRequests.place(fields) : null, managers);
            } else if (token.isPresent()) {
                host.join(SwarmRequests.place(fields), token.get(), managers);
            } else {
                throw new BadInput("a token is missing: --token or --token-file"
                        + " (\"overlay-node swarm join-token worker\" prints it on a manager)");
            }
        } catch (IllegalArgumentException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
        return Answer.of(SwarmRequests.reply(host, null));
    }
}

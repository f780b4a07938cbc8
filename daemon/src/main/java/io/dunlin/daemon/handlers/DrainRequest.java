package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.OverlayNetwork;
import java.time.Duration;

/** Gives a backend no new flows, or has it get them again. The answer is the service as it is then. */
record DrainRequest(NamedServices services) implements Request {
    @Override
    public String name() {
        return "drain";
    }

    @Override
    public String form() {
        return "{\"ask\":\"drain\",\"service\":SERVICE,\"backend\":NAME,\"millis\":N}";
    }

    @Override
    public Answer answer(JsonNode request) {
        var fields = new RequestFields(request, "ask", "network", "service", "backend", "millis", "resume");
        String name = fields.required("service");
        String backend = fields.required("backend");
        Duration within = fields.millis("millis");
        boolean isToResume = fields.yesOrNo("resume");
        if (isToResume == (within != null)) { // no time would mean none
            throw new BadInput("either \"millis\", after which what is left is reset, or \"resume\":true");
        }
        OverlayNetwork network = services.network(fields);
        ServicesReply.Service service = services.reply(network, name).services().getFirst();
        if (service.backends().stream().noneMatch(each -> each.name().equals(backend))) {
            throw new BadInput("service \"" + name + "\" has no backend \"" + backend + "\": it has "
                    + service.backends().stream()
                            .map(ServicesReply.Backend::name)
                            .toList());
        }
        try {
            if (within == null) {
                network.services().resume(backend);
            } else {
                network.services().drain(backend, within);
            }
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
        return Answer.of(services.reply(network, name));
    }
}

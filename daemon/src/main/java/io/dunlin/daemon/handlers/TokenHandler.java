package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.reply.TokensReply;
import io.dunlin.daemon.api.request.TokenRequests.CreateToken;
import io.dunlin.daemon.api.request.TokenRequests.ListTokens;
import io.dunlin.daemon.api.request.TokenRequests.RemoveToken;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmTokenSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Handles the control API requests for scoped tokens. */
record TokenHandler(Supplier<Swarm> swarm) {
    TokensReply list(ListTokens request) throws IOException {
        String name = request.name();
        return TokensReply.of(
                name == null ? swarm.get().tokens() : List.of(swarm.get().token(name)));
    }

    TokensReply create(CreateToken request) throws IOException {
        SwarmTokenSpec spec = SwarmTokenSpec.named(request.name());
        for (String network : request.networks()) {
            spec = spec.network(network);
        }
        for (String service : request.services()) {
            spec = spec.service(service);
        }
        for (Map.Entry<String, String> label : request.labels().entrySet()) {
            spec = spec.label(label.getKey(), label.getValue());
        }
        for (String pattern : request.endpointNames()) {
            spec = spec.endpointName(pattern);
        }
        Integer seconds = request.ttlSeconds();
        if (seconds != null) {
            spec = spec.lifetime(Duration.ofSeconds(seconds));
        }
        return TokensReply.of(List.of(swarm.get().createToken(spec)));
    }

    TokensReply remove(RemoveToken request) throws IOException {
        return TokensReply.of(List.of(swarm.get().revokeToken(request.name())));
    }
}

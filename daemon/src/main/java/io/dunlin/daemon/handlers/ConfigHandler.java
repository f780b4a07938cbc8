package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.reply.ConfigsReply;
import io.dunlin.daemon.api.request.ConfigRequests.CreateConfig;
import io.dunlin.daemon.api.request.ConfigRequests.ListConfigs;
import io.dunlin.daemon.api.request.ConfigRequests.RemoveConfig;
import io.dunlin.swarm.StoredConfig;
import io.dunlin.swarm.Swarm;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** Handles the control API requests for swarm configs. */
record ConfigHandler(Supplier<Swarm> swarm) {
    ConfigsReply list(ListConfigs request) throws IOException {
        String name = request.config();
        if (name == null) {
            return ConfigsReply.of(swarm.get().configs());
        }
        StoredConfig config = swarm.get().config(name);
        return ConfigsReply.of(config, swarm.get().configContent(config.id()));
    }

    ConfigsReply create(CreateConfig request) throws IOException {
        byte[] content = SecretHandler.decode(request.data(), "config");
        return ConfigsReply.of(List.of(swarm.get().createConfig(request.config(), content, request.labels())));
    }

    ConfigsReply remove(RemoveConfig request) throws IOException {
        return ConfigsReply.of(List.of(swarm.get().removeConfig(request.config())));
    }
}

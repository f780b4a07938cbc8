package io.dunlin.engine.assembly;

import io.dunlin.engine.events.EventRoutes;
import io.dunlin.engine.events.SwarmFollower;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.logs.LogRoutes;
import io.dunlin.engine.networks.AttachmentRoutes;
import io.dunlin.engine.networks.NetworkRoutes;
import io.dunlin.engine.nodes.NodeRoutes;
import io.dunlin.engine.nodes.SwarmRoutes;
import io.dunlin.engine.proxy.HostEngine;
import io.dunlin.engine.secrets.SecretRoutes;
import io.dunlin.engine.services.ServiceRoutes;
import io.dunlin.engine.system.SystemRoutes;
import io.dunlin.engine.tasks.TaskRoutes;
import java.time.InstantSource;

/** The routes of every resource. */
final class Routes {
    private final Router router = new Router();

    Routes(EngineHost host, HostEngine engine, SwarmFollower follower, InstantSource clock) {
        // The node and its swarm.
        new SystemRoutes(host, engine).addTo(router);
        new SwarmRoutes(host).addTo(router);
        new NodeRoutes(host).addTo(router);

        // Services.
        new ServiceRoutes(host).addTo(router);

        // Tasks, logs and events.
        new TaskRoutes(host).addTo(router);
        new LogRoutes(host, clock).addTo(router);
        new EventRoutes(host, engine, follower, clock).addTo(router);

        // Networks, secrets and configs.
        new NetworkRoutes(host, engine, clock).addTo(router);
        new AttachmentRoutes(host, engine).addTo(router);
        SecretRoutes.secrets(host).addTo(router);
        SecretRoutes.configs(host).addTo(router);
    }

    Router router() {
        return router;
    }
}

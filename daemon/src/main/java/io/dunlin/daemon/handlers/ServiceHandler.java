package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.request.ServiceRequests.CreateService;
import io.dunlin.daemon.api.request.ServiceRequests.DrainBackend;
import io.dunlin.daemon.api.request.ServiceRequests.InspectService;
import io.dunlin.daemon.api.request.ServiceRequests.RemoveService;
import io.dunlin.daemon.api.request.ServiceRequests.UpdateService;
import io.dunlin.daemon.api.spec.AccessChange;
import io.dunlin.daemon.api.spec.ServiceChange;
import io.dunlin.daemon.handlers.plane.ControlPlane;
import io.dunlin.daemon.handlers.plane.LocalServices;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Handles the control API requests for services, in both swarm and standalone mode. Drain requests are always executed
 * locally, because the backend must be on this node.
 */
record ServiceHandler(ControlPlane plane, LocalServices local) {
    ServicesReply list() throws IOException {
        return new ServicesReply(plane.services());
    }

    ServicesReply inspect(InspectService request) throws IOException {
        return reply(plane.service(request.network(), request.service()));
    }

    ServicesReply create(CreateService request) throws IOException {
        return reply(plane.createService(request.network(), request.service().toSpec(), request.change()));
    }

    ServicesReply update(UpdateService request) throws IOException {
        if (request.fullRollback()) {
            if (request.rollback() || !request.change().equals(ServiceChange.NONE)) {
                throw new BadInput("fullRollback cannot be combined with other changes: roll back first, then update");
            }
            return reply(plane.revertService(request.network(), request.service()));
        }
        if (request.access().equals(AccessChange.ALLOW_ALL)
                && plane.removeOrphanedRules(request.network(), request.service())) {
            return new ServicesReply(List.of());
        }
        return reply(plane.updateService(request.network(), request.service(), request.change(), request.rollback()));
    }

    ServicesReply remove(RemoveService request) throws IOException {
        return reply(plane.removeService(request.network(), request.service()));
    }

    ServicesReply drain(DrainBackend request) {
        Long millis = request.millis();
        // Require an explicit timeout, because defaulting to zero would reset all connections immediately.
        if (request.resume() == (millis != null)) {
            throw new BadInput(
                    "specify either \"millis\", the time after which the remaining connections are reset, or \"resume\":true");
        }
        OverlayNetwork network = local.network(request.network());
        List<String> backends = local.describe(network, request.service()).backends().stream()
                .map(ServicesReply.Backend::name)
                .toList();
        if (!backends.contains(request.backend())) {
            throw new BadInput("service \"" + request.service() + "\" has no backend \"" + request.backend()
                    + "\": it has " + backends);
        }
        if (millis == null) {
            network.services().resume(request.backend());
        } else {
            network.services().drain(request.backend(), Duration.ofMillis(millis));
        }
        return reply(local.describe(network, request.service()));
    }

    private static ServicesReply reply(ServicesReply.Service service) {
        return new ServicesReply(List.of(service));
    }
}

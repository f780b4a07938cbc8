package io.dunlin.engine.services;

import io.dunlin.engine.http.ApiException;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmException;
import io.dunlin.swarm.SwarmService;
import java.io.IOException;
import java.util.List;

/** Finds a service as Docker does: by its ID, its name, or a unique prefix of its ID, in that order. */
public final class ServiceLookup {
    private ServiceLookup() {}

    /**
     * Returns the service.
     *
     * @throws ApiException with status 404 if there is none, or 400 if there are several
     */
    public static SwarmService find(Swarm swarm, String text) throws IOException {
        List<SwarmService> found = exact(swarm, text);
        if (found.isEmpty() && !text.isEmpty()) {
            found = swarm.services().stream()
                    .filter(service -> service.id().startsWith(text))
                    .toList();
        }
        if (found.size() > 1) {
            throw ApiException.badRequest(
                    "service " + text + " is ambiguous (" + found.size() + " matches found): use its ID");
        }
        return found.stream().findFirst().orElseThrow(() -> ApiException.notFound("service " + text + " not found"));
    }

    /** Returns the services with the given ID or name. Other clients can use a name once in each network. */
    static List<SwarmService> exact(Swarm swarm, String text) throws IOException {
        try {
            return List.of(swarm.service(null, text));
        } catch (IllegalStateException e) {
            if (e instanceof SwarmException refusal && refusal.reason() == SwarmException.Reason.NOT_FOUND) {
                return List.of();
            }
            // The name is ambiguous, or else the listing fails for the same reason.
            return swarm.services().stream()
                    .filter(service -> service.spec().name().equalsIgnoreCase(text))
                    .toList();
        }
    }
}

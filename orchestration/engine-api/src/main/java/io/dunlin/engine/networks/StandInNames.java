package io.dunlin.engine.networks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.StandIns.StandIn;
import io.dunlin.swarm.SwarmNetwork;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Replaces stand-ins with their swarm networks in the engine's descriptions of containers. Proxies compare these IDs
 * with those in tasks. An instance serves one request.
 */
final class StandInNames {
    private final NetworkCatalog catalog;
    private final List<StandIn> standIns;

    /** The swarm network for each name or ID that has occurred, so that a worker asks the managers only once. */
    private final Map<String, Optional<SwarmNetwork>> resolved = new HashMap<>();

    StandInNames(NetworkCatalog catalog) {
        this.catalog = catalog;
        this.standIns = catalog.standIns();
    }

    void replaceIn(JsonNode container) {
        if (container.path("HostConfig") instanceof ObjectNode config) {
            resolve(config.path("NetworkMode").asText())
                    .ifPresent(network -> config.put("NetworkMode", network.name()));
        }
        if (container.path("NetworkSettings").path("Networks") instanceof ObjectNode networks) {
            for (String key : networks.propertyStream().map(Map.Entry::getKey).toList()) {
                resolve(key).ifPresent(network -> replace(networks, key, network));
            }
        }
    }

    private static void replace(ObjectNode networks, String key, SwarmNetwork network) {
        // The ID is empty until the container has started.
        if (networks.path(key) instanceof ObjectNode endpoint
                && !endpoint.path("NetworkID").asText().isEmpty()) {
            endpoint.put("NetworkID", network.id());
        }
        if (!networks.has(network.name())) {
            networks.set(network.name(), networks.remove(key));
        }
    }

    private Optional<SwarmNetwork> resolve(String term) {
        return resolved.computeIfAbsent(
                term,
                _ -> standIns.stream()
                        .filter(each -> each.name().equals(term) || each.id().equals(term))
                        .findFirst()
                        .flatMap(this::lookUp));
    }

    private Optional<SwarmNetwork> lookUp(StandIn standIn) {
        try {
            return catalog.lookUp(standIn.overlay());
        } catch (IOException _) {
            return Optional.empty(); // Containers are listed even without the managers, with the engine's names.
        }
    }
}

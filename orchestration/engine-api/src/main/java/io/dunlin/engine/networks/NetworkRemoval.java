package io.dunlin.engine.networks;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.docker.engine.EngineReply;
import io.dunlin.docker.engine.StandIns.StandIn;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.proxy.HostEngine;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmException;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmService;
import java.io.IOException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Removes swarm networks together with their automatic stand-ins on this host. Other hosts delete their own. */
record NetworkRemoval(EngineHost host, HostEngine engine) {
    private static final PrintableLog LOG = PrintableLog.of(NetworkRemoval.class);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    private static final int MAX_ATTEMPTS = 20;

    /** Returns the names of the networks that have a service. */
    static Set<String> usedByServices(Swarm swarm) throws IOException {
        return swarm.services().stream()
                .flatMap(service -> service.networks().stream())
                .map(SwarmService.Network::name)
                .collect(Collectors.toSet());
    }

    /**
     * Removes a network. A node releases a container's address just after the container has stopped, so the removal is
     * repeated for a moment while only addresses prevent it.
     */
    void remove(SwarmNetwork network, List<StandIn> standIns, ApiVersion version) throws IOException {
        Swarm swarm = host.manager();
        for (int attempt = 1; ; attempt++) {
            try {
                var _ = swarm.removeNetwork(network.id(), false);
                deleteStandIns(standIns, version);
                return;
            } catch (SwarmException e) {
                if (e.reason() != SwarmException.Reason.IN_USE
                        || attempt == MAX_ATTEMPTS
                        || network.isIngress()
                        || usedByServices(swarm).contains(network.name())) {
                    throw e;
                }
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
    }

    private void deleteStandIns(List<StandIn> standIns, ApiVersion version) {
        for (StandIn standIn : standIns) {
            if (!standIn.isAutomatic()) {
                continue; // A user has created it.
            }
            try {
                // The engine refuses while the tasks of a removed service are stopping. The driver deletes it later.
                var _ = delete(standIn.id(), version);
            } catch (IOException e) {
                LOG.warn(host.log(), "cannot delete the Docker network " + standIn.name() + ": " + e.getMessage());
            }
        }
    }

    private EngineReply delete(String id, ApiVersion version) throws IOException {
        return engine.send(version, "DELETE", "/networks/" + id);
    }

    /**
     * Removes the unused networks of the engine and, on a manager, of the swarm. The engine is not asked to prune,
     * because it would delete the stand-ins that stopped containers still need.
     *
     * @return the names of the removed networks
     */
    List<String> prune(PruneFilters filters, ApiVersion version) throws IOException {
        var names = new ArrayList<String>();
        String unused = Filters.parse("").with("dangling", List.of("true")).toQueryValue();
        var catalog = new NetworkCatalog(
                host, NetworkCatalog.local(engine, ApiVersion.CURRENT, "/networks?filters=" + unused));
        List<SwarmNetwork> inSwarm = catalog.inSwarm();
        for (NetworkCatalog.Local local : catalog.visible()) {
            if (isPrunable(local.json(), filters) && delete(local.id(), version).isSuccess()) {
                names.add(local.name());
            }
        }
        for (SwarmNetwork network : host.local().isManager() ? inSwarm : List.<SwarmNetwork>of()) {
            if (!network.isIngress()
                    && filters.matches(
                            DriverOptions.labels(network), network.revision().created())
                    && removeIfUnused(network)) {
                deleteStandIns(catalog.standIns(network), version);
                names.add(network.name());
            }
        }
        return names;
    }

    private static boolean isPrunable(JsonNode local, PruneFilters filters) {
        Map<String, String> labels = new HashMap<>();
        local.path("Labels").forEachEntry((key, value) -> labels.put(key, value.asText()));
        return !local.path("ConfigOnly").asBoolean()
                && filters.matches(
                        labels,
                        OffsetDateTime.parse(local.path("Created").asText()).toInstant());
    }

    private boolean removeIfUnused(SwarmNetwork network) throws IOException {
        try {
            var _ = host.manager().removeNetwork(network.id(), false);
            return true;
        } catch (SwarmException e) {
            if (e.reason() != SwarmException.Reason.IN_USE && e.reason() != SwarmException.Reason.NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }
}

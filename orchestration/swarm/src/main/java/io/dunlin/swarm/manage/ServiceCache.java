package io.dunlin.swarm.manage;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceVersions;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.service.stored.ProgressCodec;
import io.dunlin.swarm.service.stored.ServiceTasks;
import io.dunlin.swarm.service.stored.UpdateProgress;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Keeps the parsed settings of each service for as long as its entry is unchanged. Thread-safe. */
final class ServiceCache {
    private final Map<String, Parsed> byId = new ConcurrentHashMap<>();

    /**
     * The values that depend only on a service's entry.
     *
     * @param previous the previous definition, without its network
     * @param error the message for users if the settings are unreadable, or an empty string
     */
    record Parsed(
            ServiceEntry entry,
            StoredService stored,
            Optional<ServiceDefinition> previous,
            Optional<UpdateProgress> progress,
            Optional<Instant> tasksChanged,
            String error) {}

    Parsed get(ServiceEntry entry) {
        Parsed cached = byId.get(entry.id());
        if (cached == null || !cached.entry().equals(entry)) {
            StoredService stored = StoredService.read(entry);
            String error = stored.error().isEmpty() ? "" : ServiceTasks.unreadable(stored.error());
            cached = new Parsed(entry, stored, previous(entry), UpdateProgress.of(entry), tasksChanged(entry), error);
            byId.put(entry.id(), cached);
        }
        return cached;
    }

    private static Optional<ServiceDefinition> previous(ServiceEntry entry) {
        try {
            return ServiceVersions.previous(entry)
                    .map(StoredService::read)
                    .filter(stored -> stored.error().isEmpty())
                    .map(StoredService::definition);
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // An attempt to restore it reports the error.
        }
    }

    private static Optional<Instant> tasksChanged(ServiceEntry entry) {
        try {
            return Optional.of(ProgressCodec.changedMillis(entry.settings()))
                    .filter(millis -> millis != 0)
                    .map(Instant::ofEpochMilli);
        } catch (NumberFormatException _) {
            return Optional.empty(); // The scheduler reports such a service.
        }
    }

    /** Drops the removed services once they make up half of the cache. */
    void trim(Collection<ServiceEntry> existing) {
        if (byId.size() > 2 * existing.size()) {
            Set<String> ids = existing.stream().map(ServiceEntry::id).collect(Collectors.toSet());
            byId.keySet().retainAll(ids);
        }
    }
}
